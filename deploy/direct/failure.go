// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"archive/tar"
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"
	"unicode"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/node"
)

// Limits of reading a failed agent's logs.
const (
	logsWait     = 15 * time.Second
	logsUnpacked = 64 << 20
	logLines     = 5
	logLineWidth = 240
)

// explained is outcome, with what an operator needs in the error of a failed step: the time, the image and the end of the agent's log.
func explained(ctx context.Context, a *agent.Agent, n *node.Node, c agent.Command) (bmc.StepResult, error) {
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
		if status, size := head(ctx, str(info, "image_source")); status == http.StatusOK && size >= 0 {
			facts += fmt.Sprintf(", %d bytes at the source", size)
		}
	}
	text := err.Error() + " (" + facts + ")"
	if lines := logTail(collectLogs(ctx, a)); len(lines) > 0 {
		text += ". The agent's log ends with: " + strings.Join(lines, " | ")
	}
	if token := str(n.DriverInternalInfo, "agent_secret_token"); token != "" {
		text = strings.ReplaceAll(text, token, node.Masked)
	}
	return result, errors.New(urlSecrets.ReplaceAllString(text, "$1$2"))
}

// urlSecrets matches a URL, and captures all but its credentials and its query.
var urlSecrets = regexp.MustCompile(`(\w+://)(?:[^\s/]*@)?([^\s?]*)(?:\?[^\s,)]*)?`)

// collectLogs fetches the agent's archive of logs in base64; "" = it gives none. The command changes nothing, so it needs no permit.
func collectLogs(ctx context.Context, a *agent.Agent) string {
	ctx, cancel := context.WithTimeout(ctx, logsWait)
	defer cancel()
	said, err := tell(ctx, a, "log.collect_system_logs", map[string]any{})
	if err == nil && !said.Ended() {
		said, err = a.Wait(ctx, said.ID)
	}
	var result struct {
		Logs string `json:"system_logs"`
	}
	if err != nil || json.Unmarshal(said.Result, &result) != nil {
		return ""
	}
	return result.Logs
}

// logTail finds the agent's log in the archive: "journal" in a ramdisk with systemd, else a file of its own.
func logTail(archive string) []string {
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(archive)))
	if err != nil {
		return nil
	}
	for files := tar.NewReader(io.LimitReader(z, logsUnpacked)); ; {
		h, err := files.Next()
		if err != nil {
			return nil
		}
		if h.Name == "journal" || strings.HasSuffix(h.Name, "ironic-python-agent.log") {
			return lastLines(files)
		}
	}
}

// lastLines prefers error lines, since collecting the logs writes many lines itself. It skips lines that may hold a secret.
func lastLines(log io.Reader) []string {
	var all, failures []string
	keep := func(list []string, line string) []string { return append(list[max(0, len(list)+1-logLines):], line) }
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 4<<20)
	for lines.Scan() {
		text := lines.Text()
		if strings.TrimSpace(text) == "" || node.SecretKey(text) {
			continue
		}
		words := strings.FieldsFunc(urlSecrets.ReplaceAllString(text, "$1$2"), func(c rune) bool { return !unicode.IsPrint(c) })
		line := fmt.Sprintf("%.*s", logLineWidth, strings.Join(words, " "))
		if all = keep(all, line); strings.Contains(line, "ERROR") {
			failures = keep(failures, line)
		}
	}
	if len(failures) > 0 {
		return failures
	}
	return all
}
