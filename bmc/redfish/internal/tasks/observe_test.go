// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tasks

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
)

func parse(t *testing.T, text string) resource.Object {
	o, err := resource.Parse([]byte(text))
	require.NoError(t, err)
	return o
}

func TestWhatATaskShows(t *testing.T) {
	t.Parallel()
	message := func(state, key string) string {
		return fmt.Sprintf(`{"TaskState":%q,"Messages":[{"MessageId":"Update.1.2.%s"}]}`, state, key)
	}
	bodies := map[string]string{
		`{}`: "running", `{"TaskState":null}`: "running",
		`{"TaskState":"Completed","TaskStatus":"Warning"}`: "done", `{"TaskState":"Completed","TaskStatus":"Critical"}`: "failed",
		`{"JobState":"Completed","JobStatus":"Critical"}`:                                                                               "failed",
		`{"TaskState":"Completed","Links":{"CreatedResources":[{"@odata.id":"/r/Jobs/7"}]}}`:                                            "job /r/Jobs/7",
		`{"TaskState":"Completed","Messages":[{"MessageId":"Update.1.0.OperationTransitionedToJob","Message":"See 'https://h/r/J'."}]}`: "job /r/J",
		message("Completed", jobMessage): "missing", message("Pending", "InstallingOnComponent"): "running",
		message("Stopping", "TaskPaused"):   "waiting",
		message("Completed", "ApplyFailed"): "failed", message("Completed", "NoTargetsDetermined"): "failed",
		message("Completed", "UpdateSkippedVersionTooLow"): "failed", message("Completed", sameMessage): "done",
		`{"TaskState":"Completed","Messages":[{"MessageId":"Update.1.1.UpdateNotApplicable"},{"MessageId":"Update.1.1.UpdateSuccessful"}]}`: "done",
	}
	for want, states := range map[string]string{
		"running": "Running Suspended Interrupted Stopping Cancelling Service UserIntervention Continue Validating SomethingNew",
		"waiting": "New Starting Pending Scheduled", "done": "Completed", "failed": "Exception Killed Cancelled Invalid Failed CompletedWithErrors",
	} {
		for state := range strings.FieldsSeq(states) {
			bodies[`{"TaskState":"`+state+`"}`], bodies[`{"JobState":"`+state+`"}`] = want, want
		}
	}
	for body, want := range bodies {
		s := Observe(engine.Response{Status: http.StatusOK, Object: parse(t, body)}, true)
		got := map[Progress]string{Running: "running", Waiting: "waiting", Finished: "done", Missing: "missing"}[s.Progress]
		if s.Job != "" {
			got = "job " + s.Job
		} else if s.Progress == Finished && s.Failed {
			got = "failed"
		}
		require.Equal(t, want, got, body)
	}
}
