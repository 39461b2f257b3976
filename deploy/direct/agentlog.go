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
	"iter"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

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

var errLogsLate = errors.New("the agent took too long to send its logs")

// LogFetcher returns a function that asks a node's agent for its archive of logs, in base64.
func (c Config) LogFetcher() func(context.Context, *node.Node) (string, error) {
	r := newRunner(c)
	return func(ctx context.Context, n *node.Node) (string, error) {
		a, err := r.at(n)
		if err != nil {
			return "", err
		}
		return collectLogs(ctx, a, time.Time{}) // no retries: an agent that is busy or gone may stay so for long
	}
}

// collectLogs fetches the agent's archive of logs in base64. The command changes nothing, so it needs no permit.
func collectLogs(ctx context.Context, a *agent.Agent, retryUntil time.Time) (string, error) {
	said, err := tellUntil(ctx, a, nil, retryUntil, "log.collect_system_logs", map[string]any{})
	if err == nil && !said.Ended() {
		said, err = a.Wait(ctx, said.ID)
	}
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return "", errLogsLate
	}
	if err = cmp.Or(err, said.Err()); err != nil {
		return "", err
	}
	var result struct {
		Logs string `json:"system_logs"`
	}
	if json.Unmarshal(said.Result, &result) != nil || result.Logs == "" {
		return "", errors.New("the agent's answer has no logs")
	}
	return result.Logs, nil
}

// logFiles yields the files of an archive by name, as far as it can be read.
func logFiles(archive string) iter.Seq2[string, io.Reader] {
	return func(yield func(string, io.Reader) bool) {
		z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(archive)))
		if err != nil {
			return
		}
		for files := tar.NewReader(io.LimitReader(z, logsUnpacked)); ; {
			h, err := files.Next()
			if err != nil || !yield(h.Name, files) {
				return
			}
		}
	}
}

// logTail finds the agent's log in the archive: "journal" in a ramdisk with systemd, else a file of its own.
func logTail(archive string) []string {
	for name, file := range logFiles(archive) {
		if name != "journal" && !strings.HasSuffix(name, "ironic-python-agent.log") {
			continue
		}
		if lines := lastLines(file); len(lines) > 0 {
			return lines
		}
	}
	return nil
}

// logRecord captures level, context and message of a line of oslo.log. The lines of a traceback repeat the level, but have no context.
var logRecord = regexp.MustCompile(`\d\d:\d\d:\d\d\.\d+ \d+ ([A-Z]+) \S+( \[[^\]]*\] )?(.*)`)

// lastLines returns the end of the latest command's log. It prefers error lines, since collecting the logs writes many lines itself,
// and skips tracebacks and lines that may hold a secret.
func lastLines(log io.Reader) []string {
	var all, failures []string
	keep := func(list []string, line string) []string {
		if slices.Contains(list, line) {
			return list
		}
		return append(list[max(0, len(list)+1-logLines):], line)
	}
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 4<<20)
	for lines.Scan() {
		text := lines.Text()
		if strings.HasSuffix(text, " started execution") { // earlier errors belong to the agent's start, or to other commands
			all, failures = nil, nil
		}
		if strings.TrimSpace(text) == "" || strings.HasPrefix(text, "-- ") || node.SecretKey(text) { // journalctl's remarks begin with dashes
			continue
		}
		if m := logRecord.FindStringSubmatch(text); m != nil {
			if m[2] == "" {
				continue
			}
			text = m[1] + " " + m[3]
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
