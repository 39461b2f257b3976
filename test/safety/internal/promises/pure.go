// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"ferrite/node"
	"ferrite/node/rules"
)

// Pure wants a message to leave its input alone, and to give the same decision twice. A replay of the messages then gives the same node.
func Pure(env *node.Env, n *node.Node, m node.Msg) error {
	before, errBefore := json.Marshal(n)
	first, firstRefusal := rules.Step(*env, n, m)
	after, errAfter := json.Marshal(n)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return fmt.Errorf("record: it cannot be stored: %w", err)
	}
	if !bytes.Equal(before, after) {
		return errors.New("L4: a step has changed its input")
	}
	second, secondRefusal := rules.Step(*env, n, m)
	if !reflect.DeepEqual(first, second) || !reflect.DeepEqual(firstRefusal, secondRefusal) {
		return errors.New("L4: the same step gives another decision")
	}
	return nil
}

// invisible are the fields that no client sees.
var invisible = []string{
	"Owner", "Intent", "Paused", "SyncFails", "Outer", "UpdatedAt", "Rev", "Created", "ConsoleWanted", "Quarantined", "Fenced", "Refused",
	"Resolved", "Shared", "Overdue", "MayGoOffTill", "Copies", "Marks", "Reinstalls", "Unwatched", "OffWithParent", "Unread", "Doubted", "WasAvailable", "Suspect", "Check", "Unproven", "Undo",
	"ErrorNote", "ErrorSince", "ErrorCause", "GuardWarning", "Machine", "ProvisionalDeploy", "WantedPower",
}

// Outer wants the version and updated_at to move exactly when a client sees a difference.
func Outer(s *Step) error {
	if s.Node == nil || s.Delete {
		return nil
	}
	var changed []string
	before, after := shown(*s.Old), shown(*s.Node)
	for k := range before.NumField() {
		if looksSame(before.Field(k), after.Field(k)) {
			continue
		}
		if name := before.Type().Field(k).Name; !slices.Contains(invisible, name) {
			changed = append(changed, name)
		}
	}
	want := s.Old.Outer
	if len(changed) > 0 {
		want++
	}
	dated := s.Node.UpdatedAt.Equal(s.Env.Now)
	if s.Node.Outer != want || dated != (len(changed) > 0) {
		return fmt.Errorf("P7: the version goes from %d to %d, updated_at moves: %v, and %v have changed", s.Old.Outer, s.Node.Outer, dated, changed)
	}
	return nil
}

// shown returns a node with what a stop shows in place of its power and health (I7).
func shown(n node.Node) reflect.Value {
	n.PowerState, n.Health = n.ShownPower(), n.ShownHealth()
	n.StoredHolds = n.Stops() // the other holds show as maintenance
	return reflect.ValueOf(n)
}

// looksSame takes a missing object or list for an empty one, as the API does.
func looksSame(a, b reflect.Value) bool {
	collection := a.Kind() == reflect.Map || a.Kind() == reflect.Slice
	if collection && a.Len()+b.Len() == 0 {
		return true
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}
