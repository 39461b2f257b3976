// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/node"
)

// lastingFailures are the agent's errors that another try would only repeat. Before a checksum error it has fetched the image ten times.
var lastingFailures = []string{
	"DeviceNotFound", "ImageChecksumError", "ImageDownloadFatalError", "ImageDownloadOutofSpaceError", "InvalidCommandParamsError", "InvalidImage",
}

// explained is outcome, with what an operator needs in the error of a failed step: the time, the image and the end of the agent's log.
func (r *runner) explained(ctx context.Context, a *agent.Agent, n *node.Node, c agent.Command) (bmc.StepResult, error) {
	result, err := outcome(c)
	if c.Status == agent.Succeeded && c.Step.Name == "write_image" {
		result.Learned = writtenLayout(n)
	}
	i := cmp.Or(n.Paused, n.Intent)
	if !agent.Is(err, agent.Failed) || i == nil || len(i.Steps) == 0 {
		return result, err
	}
	facts := fmt.Sprintf("after %.0f s", max(time.Since(i.Phased), 0).Seconds())
	if info := n.InstanceInfo; i.Steps[0].Step == "write_image" {
		facts += fmt.Sprintf(", image %s, checksum %s", str(info, "image_source"), cmp.Or(str(info, "image_os_hash_value"), str(info, "image_checksum"), "not given"))
		if status, size, _ := r.sources.ask(ctx, http.MethodHead, str(info, "image_source")); status == http.StatusOK && size >= 0 {
			facts += fmt.Sprintf(", %d bytes at the source", size)
		}
	}
	text := err.Error() + " (" + facts + ")"
	soon, cancel := context.WithTimeout(ctx, logsWait)
	defer cancel()
	logs, problem := collectLogs(soon, a, time.Now().Add(logsWait))
	if r.cfg.StepFailed != nil && ctx.Err() == nil {
		r.cfg.StepFailed(n, logs, problem)
	}
	if lines := logTail(logs); len(lines) > 0 {
		text += ". The agent's log ends with: " + strings.Join(lines, " | ")
	} else if errors.Is(problem, errLogsLate) {
		text += ". The agent took too long to send its log: read it on the machine's console"
	}
	if token := str(n.DriverInternalInfo, "agent_secret_token"); token != "" {
		text = strings.ReplaceAll(text, token, node.Masked)
	}
	err = errors.New(urlSecrets.ReplaceAllString(text, "$1$2"))
	if c.Failure != nil && slices.Contains(lastingFailures, c.Failure.Type) {
		err = bmc.LastingError{Err: err}
	}
	return result, err
}

// urlSecrets matches a URL, and captures all but its credentials and its query.
var urlSecrets = regexp.MustCompile(`(\w+://)(?:[^\s/]*@)?([^\s?]*)(?:\?[^\s,)]*)?`)
