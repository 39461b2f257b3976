// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/enroll"
	"ferrite/node/inventory/wire"
)

const (
	enrollTries    = 8                      // a second apart, they outlast an election and a takeover
	allocationPoll = 100 * time.Millisecond // between the requests for a node that only waits for its allocation
)

// bring hands a machine to the conductor until that has nothing left to do, and returns its end for the summary.
func (e *enrollment) bring(ctx context.Context, api *client.Client, m *enroll.Machine) (string, error) {
	if m.Refusal != nil {
		return "", batch.NotSent(m.Refusal)
	}

	isNew := m.UUID == ""
	a := m.Arrival(e.Wait)
	for {
		found, err := whileUnavailable(ctx, func() (wire.Arrived, error) { return e.send(ctx, api, a) })
		if found.State != "" {
			m.UUID = a.UUID
		}
		if err != nil {
			return "", err
		}

		if found.Awaits == "" {
			e.warnings.add(m.Name, found.Warnings)
			if found.Error != "" {
				return "", batch.NotSent(errors.New(e.rowOfSerial.Explain(found)))
			}
			return e.endOf(m, isNew, found), nil
		}
		if err := e.awaitStage(ctx, api, m.Name, found); err != nil {
			return "", err
		}
	}
}

// whileUnavailable repeats a call that meets a lost or overloaded conductor, up to enrollTries times in all.
func whileUnavailable[T any](ctx context.Context, call func() (T, error)) (T, error) {
	for try := 1; ; try++ {
		result, err := call()
		mayRepeat := try < enrollTries && isUnavailable(err)
		if !mayRepeat || !ctxtime.Sleep(ctx, time.Second) {
			return result, err
		}
	}
}

func isUnavailable(err error) bool {
	_, unanswered := errors.AsType[*url.Error](err)
	status := client.Status(err)
	return unanswered || status == http.StatusServiceUnavailable || status == http.StatusRequestTimeout
}

func (e *enrollment) send(ctx context.Context, api *client.Client, a wire.Arrival) (found wire.Arrived, _ error) {
	const path = "/v1/x/enroll/machine"
	if e.single.serves(a) {
		return e.single.send(ctx, api, a)
	}

	err := api.Do(ctx, http.MethodPost, path, a, &found)
	switch {
	case e.single.stepsIn(err):
		return e.single.send(ctx, api, a)
	case found.Error != "" && found.SerialCheck == "" && found.Code != errcode.NotApplied: // otherwise the request was carried out
		return found, &client.Error{
			Method: http.MethodPost, Path: path, Status: found.Status, Text: found.Error, ErrorCode: found.Code,
		}
	}
	return found, err
}

func (e *enrollment) awaitStage(ctx context.Context, api *client.Client, name string, found wire.Arrived) error {
	if found.State == found.Awaits {
		ctxtime.Sleep(ctx, allocationPoll) // the next call reports the end of ctx
	}

	var n *client.Node
	_, err := e.Await(ctx, name, string(found.Awaits), func(ctx context.Context) (_ *client.Node, err error) {
		n, err = api.WaitProvision(ctx, name, found.Awaits)
		return n, err
	})
	if err == nil || ctx.Err() != nil || n == nil {
		return err
	}
	if _, cause, ok := strings.Cut(n.LastError, ". Error: "); ok && found.Awaits == node.Manageable {
		return cmdutil.Reword(err, cause) // the states and Ironic's preamble would bury it
	}
	return err
}

// endOf words what has become of a machine.
func (e *enrollment) endOf(m *enroll.Machine, isNew bool, found wire.Arrived) string {
	end := "already enrolled"
	if isNew {
		end = "enrolled"
	}

	switch o := m.Origin; {
	case m.Unverified() != "" && found.State == node.Enroll:
		end += ", not verified (" + m.Unverified() + ")"
	case !e.Wait:
	case o == nil:
		if !m.WasVerified && found.State == node.Manageable {
			end = string(found.State)
		}
	case found.State == o.Goal && o.Maintenance != "":
		end = string(found.State) + ", in maintenance"
	case found.State == o.Goal:
		end = string(found.State)
	case found.State == node.Manageable && o.Goal == node.Available:
		end = `manageable since an earlier run ("provide" cleans it)`
	}

	if !isNew && len(found.Unapplied) > 0 {
		end += fmt.Sprintf(" (%s not changed, use --update)", ui.Plain(strings.Join(found.Unapplied, ", ")))
	}
	hasNote := e.Wait && found.SerialCheck != ""
	if m.SerialIsAdvisory() { // scripts know the outcomes of such files
		hasNote = hasNote && found.SerialCheck == wire.SerialDiffers
	}
	if hasNote {
		end += serialNote(found.SerialCheck)
	}
	return end
}

// serialNote ends the outcome of a node.
func serialNote(check wire.SerialCheck) string { return ", serial number " + string(check) }

// enrollHint says how many of the failed machines have a node nevertheless, and how to finish them.
func enrollHint(failed []string, machines map[string]*enroll.Machine) string {
	created := 0
	for _, name := range failed {
		if m := machines[name]; m.UUID != "" && m.Origin == nil {
			created++
		}
	}
	if created == 0 {
		return ""
	}
	return fmt.Sprintf(`the node exists for %d of them: correct the cause and repeat this command, which with --wait also replaces a refused login ("ferrite node set" changes an address, or a password that has been changed since; --update applies a corrected file)`, created)
}
