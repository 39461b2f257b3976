// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestAnUploadIsNotRepeatedAfterATakeover(t *testing.T) { // S12
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newGuardRig(t, 1, "hpe")
		b := r.redfish.BMC(0)
		b.SetUpdates(simredfish.UpdatesPush)
		b.SetFault(simredfish.TaskStalls)
		b.SetMishaps(func(method, path string) simredfish.Mishap {
			if method == http.MethodPost && strings.Contains(path, "UpdateService") {
				return simredfish.NeverAnswers
			}
			return ""
		})
		r.enroll("m", 0, "fake")
		update := fmt.Sprintf(`firmware.update,"args":{"settings":[{"component":"bios","url":%q,"checksum":%q}]}`, r.url, r.sum)
		r.want(202, "PUT", "nodes/m/states/provision", `{"target":"clean","disable_ramdisk":true`+stepsOf("clean", update)+`}`)
		testwait.Until(t, "the flash", b.Writing)
		r.restart()
		r.settles("m", "clean hold", "It is unknown whether step firmware.flash_image has ended")
		r.awaitTask("m", "the task in the BMC's list", func(t node.BMCTask, _ bool) bool { return t.Seen })
		r.want(409, "PUT", "nodes/m/states/provision", `{"target":"unhold"}`, "must not be interrupted")
		assert.Equal(t, 1, b.Stats().Uploads)
		r.intact(0)
	})
}
