// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"ferrite/internal/text/jsonvalue"
)

// Status is the state of a command.
type Status string

// The states of a command, as the agent writes them.
const (
	Running         Status = "RUNNING"
	Succeeded       Status = "SUCCEEDED"
	FailedStatus    Status = "FAILED"
	VersionMismatch Status = "CLEAN_VERSION_MISMATCH" // of deploy and service steps too
)

// Command is what an agent says of one command.
type Command struct {
	ID      string
	Name    string // without its extension: "execute_deploy_step"
	Status  Status
	Step    Step            // of an execute_..._step that has succeeded
	Result  json.RawMessage // of a step: what the step gave back; nil = nothing
	Failure *Failure        // nil = none
}

// Step is the agent's echo of a requested step; the step's arguments are left out.
type Step struct {
	Interface string `json:"interface"`
	Name      string `json:"step"`
	Run       string `json:"run"` // a mark of the caller's own
}

// Failure is why a command has failed.
type Failure struct {
	Type    string `json:"type"`
	Code    int    `json:"code"`
	Message string `json:"message"`
	Details string `json:"details"`
}

// Ended reports whether the command is over, successfully or not.
func (c Command) Ended() bool { return c.Status != Running }

// Err returns a command's outcome: nil, or an *Error of kind Failed or Mismatch.
func (c Command) Err() error {
	kind := Failed
	switch c.Status {
	case Running, Succeeded:
		return nil
	case VersionMismatch:
		kind = Mismatch
	default:
	}
	e := &Error{Kind: kind, Op: c.Name, Sent: true}
	if f := c.Failure; f != nil {
		e.Text = f.Message
		if f.Details != "" && f.Details != f.Message {
			e.Text = strings.TrimPrefix(f.Message+": "+f.Details, ": ")
		}
	}
	return e
}

// Said holds the commands that an agent has received since its start, oldest first.
type Said struct {
	Started  time.Time // by the agent's clock: a change means a restart
	Version  string
	Commands []Command
}

// wire is a command as it is sent.
type wire struct {
	ID     string          `json:"id"`
	Name   string          `json:"command_name"`
	Status Status          `json:"command_status"`
	Error  *Failure        `json:"command_error"`
	Result json.RawMessage `json:"command_result"`
}

// command reads one command.
func (ag *Agent) command(w wire) (Command, error) {
	switch w.Status {
	case Running, Succeeded, FailedStatus, VersionMismatch:
	default:
		return Command{}, fmt.Errorf("command_status is %q: wanted RUNNING, SUCCEEDED, FAILED or CLEAN_VERSION_MISMATCH", clip(string(w.Status), 40))
	}
	if !plain(w.ID) || !plain(w.Name) || ag.at.Token != "" && strings.Contains(w.ID+" "+w.Name, ag.at.Token) {
		return Command{}, errors.New("a command has no proper id or command_name")
	}
	c := Command{ID: w.ID, Name: w.Name, Status: w.Status, Result: w.Result}
	if w.Error != nil {
		c.Failure = &Failure{clip(w.Error.Type, 100), w.Error.Code, clip(ag.safe(w.Error.Message), longest), clipMiddle(ag.safe(w.Error.Details))}
	}
	if kind, ok := strings.CutPrefix(w.Name, "execute_"); ok && strings.HasSuffix(kind, "_step") && len(w.Result) > 0 && w.Result[0] == '{' {
		var parts map[string]json.RawMessage
		if err := jsonvalue.Unmarshal(w.Result, &parts); err != nil {
			return Command{}, fmt.Errorf("command_result: %w", err)
		}
		if step := parts[kind]; step != nil {
			if err := jsonvalue.Unmarshal(step, &c.Step); err != nil {
				return Command{}, fmt.Errorf("%s: wanted a step with its interface and step", kind)
			}
		}
		c.Result = append(json.RawMessage(nil), parts[strings.TrimSuffix(kind, "_step")+"_result"]...) // a copy lets the arguments be freed
	}
	if string(c.Result) == "null" {
		c.Result = nil
	}
	return c, nil
}

// longest is how much is kept of a text that an agent gives as a reason.
const longest = 4000

// clipMiddle keeps both ends of a long reason: the agent quotes a program's whole output, whose last line has the cause.
func clipMiddle(s string) string {
	if len(s) <= longest {
		return clip(s, longest)
	}
	return clip(s, longest/2) + " " + clip(strings.ToValidUTF8(s[len(s)-longest/4:], ""), longest/4)
}

// clip shortens a text, and makes it printable.
func clip(s string, most int) string {
	s = strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' || unicode.IsPrint(r) {
			return r
		}
		return '?'
	}, strings.TrimSpace(s))
	if len(s) <= most {
		return s
	}
	for most > 0 && !utf8.RuneStart(s[most]) {
		most--
	}
	return s[:most] + "..."
}

// plain reports whether a text can be a name, in a record and in a URL.
func plain(s string) bool {
	return s != "" && len(s) <= 100 && strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") == "" && s != "." && s != ".."
}

// started reads the seconds of an agent's start.
func started(seconds float64) (time.Time, error) {
	if !(seconds >= 0 && seconds < 253402300800) { // the year 10000, which JSON cannot have
		return time.Time{}, errors.New("started_at is no time in seconds")
	}
	return time.UnixMicro(int64(math.Round(seconds * 1e6))).UTC(), nil
}
