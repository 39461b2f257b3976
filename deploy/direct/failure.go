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
	"ferrite/internal/host/wallclock"
	"ferrite/node"
)

// lastingFailures are the agent's errors that another try would only repeat. Before a checksum error it has fetched the image ten times.
var lastingFailures = []string{
	"DeviceNotFound", "ImageChecksumError", "ImageDownloadFatalError", "ImageDownloadOutofSpaceError", "InvalidCommandParamsError", "InvalidImage",
}

// explained is outcome, with what an operator needs in the error of a failed step: the time, the image and the end of the agent's log.
func (r *runner) explained(ctx context.Context, a *agent.Agent, n *node.Node, c agent.Command) (bmc.StepResult, error) {
	result, err := outcome(c)
	if c.Status == agent.Succeeded {
		switch node.StockSteps[c.Step.Interface+"."+c.Step.Name] {
		case node.WritesRootDisk:
			result.Learned = r.written(ctx, a, n, c)
		case node.ErasesDisks:
			result.Learned = r.erased(ctx, a, n, c)
		default:
		}
	}
	i := cmp.Or(n.Paused, n.Intent)
	if !agent.Is(err, agent.Failed) || i == nil || len(i.Steps) == 0 {
		return result, err
	}
	source := str(n.InstanceInfo, "image_source")
	sum := cmp.Or(str(n.InstanceInfo, "image_os_hash_value"), str(n.InstanceInfo, "image_checksum"), "not given")
	cause := strings.TrimSuffix(err.Error(), ".")
	if m := wrongChecksum.FindStringSubmatch(cause); m != nil {
		cause = fmt.Sprintf("the image's checksum is %s, expected %s: fix the checksum or the image", abbreviate(m[2], m[1]), abbreviate(m[1], m[2]))
		sum = m[1] + ", found " + m[2]
	}
	text := fmt.Sprintf("%s%safter %.0f s", cause, node.DetailsMark, max(wallclock.Since(i.Phased), 0).Seconds())
	if i.Steps[0].Step == "write_image" {
		if !strings.Contains(cause, source) {
			text += ", image " + source
		}
		text += ", checksum " + sum
		if status, size, _ := r.sources.ask(ctx, http.MethodHead, source); status == http.StatusOK && size >= 0 {
			text += fmt.Sprintf(", %d bytes at the source", size)
		}
	}
	soon, cancel := context.WithTimeout(ctx, logsWait)
	defer cancel()
	logs, problem := collectLogs(soon, a, time.Now().Add(logsWait))
	if r.cfg.StepFailed != nil && ctx.Err() == nil {
		r.cfg.StepFailed(n, logs, problem)
	}
	if lines := withoutEcho(logTail(logs), c.Failure); len(lines) > 0 {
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

// wrongChecksum captures the expected and the computed checksum in the agent's ImageChecksumError.
var wrongChecksum = regexp.MustCompile(`image checksum: (\w+); verification checksum: (\w+)`)

// abbreviate shortens a checksum, unless that would hide how it differs from another.
func abbreviate(sum, other string) string {
	const digits = 8
	if len(sum) <= digits || strings.HasPrefix(other, sum[:digits]) {
		return sum
	}
	return sum[:digits] + "..."
}

// withoutEcho cuts log lines where they begin to repeat a failure, and drops those that say nothing else.
func withoutEcho(lines []string, f *agent.Failure) (kept []string) {
	if f == nil {
		return lines
	}
	for _, line := range lines {
		own := line
		for _, echo := range []string{f.Message, f.Details} {
			own = beforeEcho(own, echo)
		}
		if own != line {
			if own = strings.TrimRight(own, ": "); !strings.Contains(own, " ") { // only the level is left
				continue
			}
		}
		if !slices.Contains(kept, own) {
			kept = append(kept, own)
		}
	}
	return kept
}

// beforeEcho returns the part of a line before a text. Only the text's beginning is compared, since long lines are clipped.
func beforeEcho(line, text string) string {
	const shortest, longest = 12, 80
	if len(text) < shortest { // it could occur by chance
		return line
	}
	before, _, _ := strings.Cut(line, text[:min(len(text), longest)])
	return before
}

// urlSecrets matches a URL, and captures all but its credentials and its query.
var urlSecrets = regexp.MustCompile(`(\w+://)(?:[^\s/]*@)?([^\s?]*)(?:\?[^\s,)]*)?`)
