// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// Key rotation in a replicated log. No key crosses the network: the operator gives every member both keys, and the log says which is
// current. A phase begins when every member has reported finishing the previous one. An absent member only delays the rotation: nothing is
// dropped until all are done, and a member resumes at its next start with either key, because key.rotation holds both.
//
//	keeping   every member writes both keys into key.rotation: none can be started without one of them any more
//	sealing   every member seals with the new key; then the log's leader reseals what the old one sealed
//	sealed    only logs and snapshots still need the old key
//	dropping  every member truncates its log, and forgets the old key; then the rotation record is deleted

// Phases of turnRecord.
const (
	turnKeeping  = "keeping"
	turnSealing  = "sealing"
	turnSealed   = TurnSealed
	turnDropping = "dropping"
)

// TurnSealed is the phase in which all is sealed with the new key and the old one may be dropped.
const TurnSealed = "sealed"

// turnRecord stores the phase and the key fingerprints of a rotation.
type turnRecord struct {
	Format   int
	From, To string
	Phase    string
}

// turnRecord reads the rotation record; false = no rotation is under way.
func (kr *Keyring) turnRecord() (t turnRecord, rev node.Rev, ok bool) {
	r, ok := kr.s.Get(state.RotationKey)
	b, _ := r.Value.([]byte)
	if !ok || json.Unmarshal(b, &t) != nil {
		return t, 0, false
	}
	return t, r.Rev, true
}

// turnTo writes the next phase, unless somebody else has written one.
func (kr *Keyring) turnTo(ctx context.Context, t turnRecord, was node.Rev) error {
	t.Format = 1
	b, err := json.Marshal(t)
	if err != nil {
		return err
	}
	_, err = kr.s.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: state.RotationKey, Rev: was}}, Put: []persistence.Put{{Key: state.RotationKey, Value: b}}})
	return err
}

// Alone reports whether the log is standalone and cannot have peers. Use Rotate if so, else RotateTogether.
func (kr *Keyring) Alone() bool { return kr.s.port == nil }

// RotateTogether starts rotating a replicated log to the key with fingerprint to, "" = the only other key that this member knows. It
// refuses unless every member of the log answers and knows that key.
func (kr *Keyring) RotateTogether(ctx context.Context, to string) error {
	if err := errors.Join(kr.s.Stopped(), kr.s.life.Err()); err != nil {
		return err
	}
	if kr.s.port == nil {
		return errors.New("this conductor is alone: Rotate is for it")
	}
	if t, _, ok := kr.turnRecord(); ok {
		switch t.Phase {
		case turnSealed:
			return fmt.Errorf("the rotation from %s to %s has not ended: \"ferrite secrets drop\" drops the old key everywhere, then rotate again", t.From, t.To)
		case turnDropping:
			return fmt.Errorf("the key with fingerprint %s is still being dropped: wait for its end, \"ferrite secrets status\" shows what it is waiting for", t.From)
		}
		return fmt.Errorf("%w, \"ferrite secrets status\" shows what it is waiting for", ErrRotating)
	}
	mine := kr.s.Codec.Ring.Fingerprints()
	to, err := choose(mine, to)
	if err != nil {
		return err
	}
	members, err := kr.s.Members.everybody(ctx)
	if err != nil {
		return err
	}
	var without []string
	for _, m := range members {
		switch {
		case m.Status.Keys[0] != mine[0]:
			return fmt.Errorf("conductor %s encrypts with %s, this one with %s: wait until a rotation has ended everywhere", m.Name, m.Status.Keys[0], mine[0])
		case !slices.Contains(m.Status.Keys, to):
			without = append(without, m.Name)
		}
	}
	if len(without) > 0 {
		return fmt.Errorf("not known to %s: the key with fingerprint %s. %s there, then try again", strings.Join(without, ", "), to, addKey)
	}
	err = kr.turnTo(ctx, turnRecord{From: mine[0], To: to, Phase: turnKeeping}, 0)
	var conflict *persistence.Conflict
	if errors.As(err, &conflict) {
		return ErrRotating
	}
	return err
}

const addKey = "Put it on a line of its own below the present one in the cluster_key_file and reload (systemctl reload ferrite)"

// choose finds the key to rotate to.
func choose(mine []string, to string) (string, error) {
	others := mine[1:]
	switch {
	case to == mine[0]:
		return "", fmt.Errorf("the key with fingerprint %s is the present one: wanted a new key", to)
	case to != "" && !slices.Contains(others, to):
		return "", fmt.Errorf("not known here: the key with fingerprint %s. %s on every conductor, then try again", to, addKey)
	case to != "":
		return to, nil
	case len(others) == 0:
		return "", fmt.Errorf("there is no other key than the present one, %s. Make one with \"ferrite cluster key\". %s, the same on every conductor, then try again", mine[0], addKey)
	case len(others) > 1:
		return "", fmt.Errorf("the key file holds several other keys: say by its fingerprint which should become active, %s", strings.Join(others, " or "))
	}
	return others[0], nil
}

// everybody asks all members of the log, and refuses if one does not answer.
func (ms *Members) everybody(ctx context.Context) ([]Member, error) {
	members := ms.List(ctx)
	for _, m := range members {
		if m.Status == nil {
			return nil, fmt.Errorf("conductor %s does not answer (%s): start it with both keys in its cluster_key_file, or, if it is permanently lost, \"ferrite cluster evict %s\"", m.Name, m.Problem, m.Name)
		}
	}
	if len(members) == 0 {
		return nil, persistence.ErrNoQuorum
	}
	return members, nil
}

// DropOldKey starts the last phase of a rotation: every member truncates its log and forgets the old key.
func (kr *Keyring) DropOldKey(ctx context.Context) error {
	if err := errors.Join(kr.s.Stopped(), kr.s.life.Err()); err != nil {
		return err
	}
	t, rev, ok := kr.turnRecord()
	switch {
	case kr.s.port == nil || !ok:
		return errors.New("no key is to be dropped: only the active key is in use")
	case t.Phase == turnDropping:
		return nil
	case t.Phase != turnSealed:
		return fmt.Errorf("the key with fingerprint %s is still needed: the rotation is under way, \"ferrite secrets status\" shows what it is waiting for", t.From)
	}
	members, err := kr.s.Members.everybody(ctx)
	if err != nil {
		return err
	}
	for _, m := range members {
		if m.Status.Keys[0] != t.To {
			return fmt.Errorf("conductor %s does not encrypt with %s yet, but with %s: wait a moment, and check its log", m.Name, t.To, m.Status.Keys[0])
		}
	}
	t.Phase = turnDropping
	return kr.turnTo(ctx, t, rev)
}
