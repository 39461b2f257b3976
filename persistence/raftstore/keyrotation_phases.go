// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// turnAtStart switches to the key that the log names, before anything is sealed.
func (kr *Keyring) turnAtStart() {
	t, _, _ := kr.turnRecord()
	fresh := kr.s.Codec.Ring.Of(t.To)
	if fresh != nil && t.Phase != turnKeeping {
		if err := kr.keep(fresh.Raw); err != nil { // the others use the key already, so waiting would protect nothing
			kr.s.log.Warn("the key file lacks the cluster key in use", "error", err)
		}
		kr.s.Codec.Ring.First(t.To)
	}
	kr.told()
	kr.followPhase(t)
}

// followPhase updates what depends on the phase. The zero record means that there is no rotation.
func (kr *Keyring) followPhase(t turnRecord) {
	kr.turn.setBusy(t.Phase != "" && t.Phase != turnSealed)
	if t.Phase == turnDropping {
		kr.tellInUse(kr.s.Codec.Ring, t.To)
	} else {
		kr.tellInUse(kr.s.Codec.Ring, t.From, t.To)
	}
}

// turnEvery is how often a member polls for rotation work, unless the log stands still and no rotation is under way.
const turnEvery = 50 * time.Millisecond

// turnTogether runs this member's rotation steps, and the leader's while it leads, until the store closes.
func (kr *Keyring) turnTogether(ctx context.Context) {
	tick := time.NewTicker(turnEvery)
	defer tick.Stop()
	problem, left := "", time.Time{}
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		applied := kr.s.Applied()
		t, rev, ok := kr.turnRecord()
		kr.followPhase(t)
		if !ok && kr.idleTurn() {
			_ = kr.s.WaitApplied(ctx, applied+1) // a rotation begins with an entry
			continue
		}
		if time.Now().Before(left) {
			continue
		}
		err := kr.turnStep(ctx, t, rev, ok)
		if ctx.Err() != nil {
			return
		}
		text := ""
		if err != nil {
			text = err.Error()
			left = time.Now().Add(resealPause / 8)
		}
		if text != problem && text != "" {
			kr.s.log.Warn("the rotation of the cluster key waits", "phase", t.Phase, "error", err)
		}
		problem = text
		kr.turn.mu.Lock()
		kr.turn.status.Problem = text
		kr.turn.mu.Unlock()
	}
}

// idleTurn reports that nothing of a rotation is left here.
func (kr *Keyring) idleTurn() bool {
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	return kr.turn.pinned == "" && kr.turn.status.Problem == ""
}

// turnStep does the work of the current phase. An error says what it waits for.
func (kr *Keyring) turnStep(ctx context.Context, t turnRecord, rev node.Rev, ok bool) error {
	if !ok { // it has ended without us: evicted meanwhile, or the folder was restored
		kr.turn.mu.Lock()
		defer kr.turn.mu.Unlock()
		kr.turn.pinned = ""
		return seal.EndRotation(kr.s.dir)
	}
	if kr.s.Codec.Ring.Of(t.To) == nil {
		return fmt.Errorf("conductor %s does not know the key with fingerprint %s, which takes the place of %s. %s", kr.s.cfg.Name, t.To, t.From, addKey)
	}
	var err error
	switch t.Phase {
	case turnKeeping:
		err = kr.keepBoth(t)
	case turnSealing, turnSealed:
		if err = kr.keepBoth(t); err == nil {
			err = kr.sealWith(t)
		}
	case turnDropping:
		if err = kr.sealWith(t); err == nil {
			err = kr.forget(t)
		}
	}
	if !kr.s.leading() {
		return err
	}
	if err == nil || t.Phase == turnDropping {
		err = errors.Join(err, kr.turnLead(ctx, t, rev))
	}
	return err
}

// keepBoth has the new key kept, and writes both keys into the folder: from then on it opens with either.
func (kr *Keyring) keepBoth(t turnRecord) error {
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	from, to := kr.s.Codec.Ring.Of(t.From), kr.s.Codec.Ring.Of(t.To)
	if kr.turn.pinned == t.To || from == nil || to == nil {
		return nil // without the old key there is nothing to keep: this member has never needed it
	}
	if err := kr.keep(to.Raw); err != nil {
		return err
	}
	if err := seal.BeginRotation(kr.s.dir, from.Raw, to.Raw, true); err != nil {
		return fmt.Errorf("conductor %s cannot write the keys into its folder: %w", kr.s.cfg.Name, err)
	}
	kr.turn.pinned = t.To
	kr.s.log.Info("the cluster key is being rotated: this conductor has both keys", "from", t.From, "to", t.To)
	return nil
}

// sealWith makes the new key current, for the store and for derived keys.
func (kr *Keyring) sealWith(t turnRecord) error {
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	ring := kr.s.Codec.Ring.Keys()
	if ring[0].Fingerprint == t.To {
		return nil
	}
	next := &seal.Ring{}
	next.Use(ring...)
	next.First(t.To)
	if err := kr.keep(next.Keys()[0].Raw); err != nil {
		return err
	}
	if err := seal.MarkFolder(kr.s.dir, next); err != nil { // before anything that needs it is in the folder
		return fmt.Errorf("conductor %s cannot say in its folder which key is active: %w", kr.s.cfg.Name, err)
	}
	kr.useRing(next.Keys()...)
	kr.told()
	kr.followPhase(t)
	kr.s.log.Info("the new cluster key is active", "key", t.To, "old", t.From)
	return nil
}

// forget truncates the log and drops the old key, once nothing is sealed with it.
func (kr *Keyring) forget(t turnRecord) error {
	from := kr.s.Codec.Ring.Of(t.From)
	if from != nil {
		if err := kr.keep(kr.s.Codec.Ring.Of(t.To).Raw); err != nil { // or the next start would have no key that fits
			return err
		}
		left, err := kr.s.SealedOtherwise(t.To)
		if err != nil {
			return err
		}
		if n := kr.flights.old(); len(left) > 0 || n > 0 {
			return fmt.Errorf("conductor %s still has %d records and %d changes under way that the old key encrypted", kr.s.cfg.Name, len(left), n)
		}
		if err := kr.s.cutLog(); err != nil {
			return fmt.Errorf("cutting the log of conductor %s: %w", kr.s.cfg.Name, err)
		}
		if kr.s.cfg.DropKey != nil {
			kr.s.cfg.DropKey(from.Raw, kr.s.Codec.Ring.Of(t.To).Raw)
		}
	}
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	if err := seal.EndRotation(kr.s.dir); err != nil {
		return err
	}
	kr.turn.pinned = ""
	if from == nil {
		return nil
	}
	kr.useRing(slices.DeleteFunc(slices.Clone(kr.s.Codec.Ring.Keys()), func(k *seal.Key) bool { return k.Fingerprint == t.From })...)
	kr.told()
	kr.s.log.Info("the old cluster key is dropped: nothing here is encrypted with it any more", "key", t.To, "old", t.From)
	return nil
}

// turnLead is the leader's part: the next phase begins when every member has ended this one.
func (kr *Keyring) turnLead(ctx context.Context, t turnRecord, rev node.Rev) error {
	ended := map[string]func(MemberStatus) bool{
		turnKeeping:  func(m MemberStatus) bool { return m.Pinned == t.To },
		turnSealing:  func(m MemberStatus) bool { return m.Keys[0] == t.To && m.Flying == 0 },
		turnDropping: func(m MemberStatus) bool { return !slices.Contains(m.Keys, t.From) },
	}[t.Phase]
	if ended == nil {
		return nil
	}
	if t.Phase == turnDropping { // a late write
		if err := kr.sealAll(ctx); err != nil {
			return err
		}
	}
	members, err := kr.s.Members.everybody(ctx)
	if err != nil {
		return err
	}
	for _, m := range members {
		if !ended(*m.Status) {
			if p := m.Status.Turn.Problem; p != "" && m.Name != kr.s.cfg.Name {
				return errors.New(p)
			}
			return nil // it is on its way
		}
	}
	switch t.Phase {
	case turnKeeping:
		t.Phase = turnSealing
	case turnSealing:
		if err := kr.sealAll(ctx); err != nil {
			return err
		}
		t.Phase = turnSealed
		kr.s.log.Info("all secrets are encrypted with the new cluster key", "key", t.To, "old", t.From, "next_step", "ferrite secrets drop")
	case turnDropping:
		_, err := kr.s.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: state.RotationKey, Rev: rev}}, Del: []persistence.Key{state.RotationKey}})
		if err == nil {
			kr.s.log.Info("the rotation of the cluster key has ended", "key", t.To, "old", t.From)
		}
		return err
	}
	return kr.turnTo(ctx, t, rev)
}

// sealAll reseals until every record uses the current key.
func (kr *Keyring) sealAll(ctx context.Context) error {
	for {
		n, err := kr.resealAll(ctx)
		if err != nil {
			return err
		}
		if n == 0 {
			kr.turn.mu.Lock()
			kr.turn.status.Left = 0
			kr.turn.mu.Unlock()
			return nil
		}
	}
}

// keyless refuses a new member whose current key differs from the cluster's, or that could not decrypt the log.
func (kr *Keyring) keyless(ctx context.Context, st MemberStatus, refused map[string]string) bool {
	if len(st.Keys) == 0 {
		return false
	}
	mine, why := kr.s.Codec.Ring.Fingerprints(), ""
	t, _, turning := kr.turnRecord()
	switch {
	case turning && (!slices.Contains(st.Keys, t.To) || !slices.Contains(st.Keys, t.From)):
		why = fmt.Sprintf("the cluster key is being rotated from %s to %s, and %s has only %s: give it both, or wait until \"ferrite secrets drop\" has ended", t.From, t.To, st.Name, strings.Join(st.Keys, " and "))
	case !turning && st.Keys[0] != mine[0]:
		why = fmt.Sprintf("this cluster encrypts with the key with fingerprint %s, %s would encrypt with %s: put %s first in its cluster_key_file, and start it with an empty data folder", mine[0], st.Name, st.Keys[0], mine[0])
	default:
		return false
	}
	if refused[st.Name] != why {
		refused[st.Name] = why
		kr.s.log.Warn("a conductor is refused", "name", st.Name, "reason", why)
	}
	kr.s.Members.turnAway(ctx, st.Name, why)
	return true
}
