// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/internal/errcode"
)

// These terms narrow a selector.
const (
	usable   = " maintenance=false retired=false"
	free     = usable + ` state=available instance_uuid=""`
	soonFree = usable + ` state=deleting,cleaning,"clean wait" target_provision_state=available`
)

// onceReleased leaves out the terms of a selector that every free machine meets, so that it also finds those that will be free.
func onceReleased(selector string) string {
	padded := " " + selector + " "
	for _, term := range []string{"state=available", "provision_state=available", `instance_uuid=""`} {
		padded = strings.ReplaceAll(padded, " "+term+" ", " ")
	}
	return strings.TrimSpace(padded)
}

// Reserve gives a named instance a free machine, or the one that a killed run has reserved for it. If there is none,
// it waits for those that are being cleaned.
func (a *API) Reserve(ctx context.Context, i *Instance, selector string) error {
	return poll(ctx, func() (bool, error) {
		coming, err := a.someNodes(ctx, onceReleased(selector)+soonFree, 1)
		if err != nil {
			return false, err
		}
		if len(coming) == 0 {
			return true, a.draw(ctx, i, selector)
		}

		ready, err := a.someNodes(ctx, selector+free, 1)
		mustWait := len(ready) == 0 && !a.Journal.HasLeft(i.Name)
		if err != nil || mustWait {
			return false, err
		}
		if err := a.draw(ctx, i, selector); client.CodeOf(err) != errcode.NoFreeMachine {
			return true, err
		}

		a.Journal.Reported(i.ID) // another instance was faster, and a failed allocation does not try again
		return false, a.Delete(ctx, a.Client.DeleteAllocation, i.ID)
	})
}

func (a *API) draw(ctx context.Context, i *Instance, selector string) error {
	if err := a.allocate(ctx, i, selector); err != nil {
		return err
	}

	return poll(ctx, func() (bool, error) {
		x, err := a.Allocation(ctx, i.ID)
		switch {
		case err != nil || x.State == "allocating":
			return false, err
		case x.Err() != nil:
			return true, fmt.Errorf("free a machine, or widen the selector: %w", x.Err())
		default:
			return true, a.readNode(ctx, i, x.NodeUUID)
		}
	})
}

func (a *API) allocate(ctx context.Context, i *Instance, selector string) error {
	namesake, err := a.Allocation(ctx, i.Name)
	switch {
	case err == nil && a.Journal.take(namesake.UUID):
		i.ID = namesake.UUID
		i.Deployed, i.takenOver = true, true
		return nil
	case err == nil:
		return nameTaken(i.Name)
	case !IsGone(err):
		return err
	}

	// The UUID is known before the request, so that an interruption cannot lose it.
	want := client.Allocation{UUID: uuid.NewString(), Name: i.Name, Selector: selector}
	if err := a.Journal.add(&want); err != nil {
		return err
	}
	i.ID = want.UUID

	tries := 0
	err = a.Retry(ctx, func() error {
		tries++
		_, err := a.Client.IdempotencyKey(want.UUID).CreateAllocation(ctx, want)
		return err
	})
	if isRefusal(err) && tries == 1 { // a later refusal says nothing about the first try
		a.Journal.Reported(i.ID)
		i.ID = ""
	}
	return err
}

func nameTaken(name string) error {
	return errcode.Mark(errcode.AlreadyExists,
		fmt.Errorf("an allocation is named %s already: import it if it is yours, or choose another name", name))
}
