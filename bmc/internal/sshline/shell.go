// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
)

// This file types the commands that lead through a BMC's shell.

const (
	answerTime  = 10 * time.Second // for a prompt or a sign
	refusalTime = 5 * time.Second  // for a shell without a sign to return to its prompt
)

var (
	errEnded    = errors.New("the BMC has ended the SSH session")
	errSilent   = errors.New("the BMC's shell has shown no known prompt; name it in redfish.ssh_shells_file")
	errNoAttach = errors.New("the BMC's shell has not attached the console")
)

// enter returns the first shell whose command stays running. That opens the line for watching; only the guard lets keys pass.
func (l *Line) enter(ctx context.Context, p bmc.Permit, force bool) (Shell, error) {
	greeting, err := l.await(ctx, answerTime, func(output string) bool {
		return slices.ContainsFunc(l.way.Shells, func(s Shell) bool { return s.promptEnds("\n" + output) })
	})
	if err != nil {
		return Shell{}, fmt.Errorf("%w. Its last line was %s", err, Shell{}.quote(greeting))
	}

	var answers []string
	mayBeTaken := false
	for _, s := range l.way.Shells {
		if !s.promptEnds("\n" + greeting) {
			continue
		}

		answer, err := l.try(ctx, p, s, force)
		if err == nil {
			return s, nil
		}
		if !errors.Is(err, errNoAttach) {
			return s, fmt.Errorf("%w. Its last line was %s", err, s.quote(answer))
		}

		answers = append(answers, fmt.Sprintf("%.80q with %s", s.Command, s.quote(answer)))
		mayBeTaken = !force && s.Evict != ""
		if s.signIn(answer) { // the prompt may be the machine's, which must get no command
			break
		}
	}

	said := strings.Join(answers, ", and ")
	if mayBeTaken {
		return Shell{}, fmt.Errorf("%w: the BMC's shell has answered %s", bmc.ErrLineTaken, said)
	}
	return Shell{}, fmt.Errorf("%w: it has answered %s. Fix that on the BMC, or correct the command in redfish.ssh_shells_file",
		errNoAttach, said)
}

// try types the commands of one shell, and returns the last answer.
func (l *Line) try(ctx context.Context, p bmc.Permit, s Shell, force bool) (string, error) {
	if force && s.Evict != "" {
		if err := l.command(ctx, p, s.Evict); err != nil {
			return "", err
		}
		if answer, err := l.await(ctx, answerTime, s.promptEnds); err != nil {
			return answer, err
		}
	}

	if err := l.command(ctx, p, s.Command); err != nil {
		return "", err
	}
	limit := answerTime
	if s.Sign == "" {
		limit = refusalTime
	}
	answer, err := l.await(ctx, limit, func(output string) bool { return s.signIn(output) || s.promptEnds(output) })

	switch {
	case s.promptEnds(answer):
		return answer, errNoAttach
	case errors.Is(err, errSilent) && answer != "":
		return answer, nil
	default:
		return answer, err
	}
}

func (l *Line) command(ctx context.Context, p bmc.Permit, text string) error {
	if err := bmc.CheckPermit(ctx, p); err != nil {
		return err
	}

	l.delivery.Lock()
	l.held = nil
	l.delivery.Unlock()

	_, err := io.WriteString(l.channel, text+"\r")
	return err
}

// await returns the output since the last command once it is complete. It gives up before ctx does, so that its caller can say why.
func (l *Line) await(ctx context.Context, limit time.Duration, isComplete func(output string) bool) (string, error) {
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)-time.Second)
	}
	timeout := time.After(limit)

	for open := true; ; {
		l.delivery.Lock()
		output := string(l.held)
		l.delivery.Unlock()

		switch {
		case isComplete(output):
			return output, nil
		case !open:
			return output, errEnded
		case len(output) >= maxHeld/2: // the rest is room for what arrives until the line opens
			return output, errSilent
		}

		select {
		case _, open = <-l.arrivals:
		case <-timeout:
			return output, errSilent
		}
	}
}

// promptEnds reports whether the last line has the prompt. The first does not count, because an echo may draw the prompt again.
func (s Shell) promptEnds(output string) bool {
	last := output[strings.LastIndexAny(output, "\r\n")+1:]
	return strings.Contains(output, "\n") && strings.Contains("\n"+last, s.Prompt)
}

func (s Shell) signIn(output string) bool { return s.Sign != "" && strings.Contains(output, s.Sign) }

// quote returns the last line that is neither blank nor the prompt, short and printable.
// What follows the sign is the machine's, and not for everybody who may read an error.
func (s Shell) quote(output string) string {
	if s.signIn(output) {
		output = s.Sign
	}

	for _, line := range slices.Backward(strings.Split(strings.ReplaceAll(output, "\r", "\n"), "\n")) {
		isPrompt := s.Prompt != "" && s.promptEnds("\n"+line)
		if text := strings.TrimSpace(line); text != "" && !isPrompt {
			return fmt.Sprintf("%.120q", text)
		}
	}
	return `""`
}
