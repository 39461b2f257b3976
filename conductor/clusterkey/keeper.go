// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"ferrite/httpapi"
	"ferrite/internal/prose"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
)

// Keeper rotates the cluster key and maintains the file that it was read from: when the new key has sealed everything, it replaces the
// old one there, and the old one stays beside it for older backups. In a cluster each conductor does so with its own file.
type Keeper struct {
	file    string // where the key is kept; "" = unknown
	log     *slog.Logger
	store   *raftstore.Keyring
	members *raftstore.Members

	mu     sync.Mutex // guards the fields below
	source string     // file that the new key was read from
	advice string
}

// NewKeeper keeps the keys in a file; "" = the file is unknown. Attach must follow before any other method.
func NewKeeper(file string, log *slog.Logger) *Keeper { return &Keeper{file: file, log: log} }

// Attach names the store whose keys are kept. The store is made later than the Keeper, because it calls Keep and Drop.
func (k *Keeper) Attach(s *raftstore.Store) { k.store, k.members = s.Keys, s.Members }

// Reload reads the file again and hands its keys to the store.
func (k *Keeper) Reload() error {
	if k.file == "" {
		return nil
	}
	keys, err := ReadAll(k.file)
	if err == nil {
		err = k.store.SetKeys(keys)
	}
	if err != nil {
		return fmt.Errorf("the cluster key file %s: %w", k.file, err)
	}
	return nil
}

// RotateKey begins a rotation. A lone conductor rotates to the key in file, to the other key in its own file, or to a new key. A
// cluster rotates to the key with that fingerprint, or to the only other key that all members know.
func (k *Keeper) RotateKey(ctx context.Context, file, to string) error {
	if !k.store.Alone() {
		if file != "" {
			return errors.New("the key of several conductors is not read from a file of one of them: put it below the present one in the cluster_key_file of each, reload all, and rotate without a file")
		}
		return k.store.RotateTogether(ctx, to)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	var key []byte
	var err error
	others, rerr := k.others()
	switch {
	case to != "":
		return errors.New("a fingerprint says which of the keys that all conductors know should become active: this one is alone, name a file")
	case file == "" && rerr == nil && len(others) == 1:
		key = others[0]
	case file == "" && rerr == nil && len(others) > 1:
		return fmt.Errorf("%s holds several other keys: leave the one that should become active, or name a file that holds it alone", k.file)
	case file != "" && !filepath.IsAbs(file):
		return fmt.Errorf("key_file is %q: wanted an absolute path on the conductor's machine", file)
	case file != "":
		key, err = readOne(file)
	case k.file == "":
		return errors.New("the conductor does not know where its key is kept: name a file with a new key")
	default:
		if err := writable(k.file); err != nil {
			return fmt.Errorf("a new key cannot be kept in %s (%w): make one with \"ferrite cluster key\" and name its file", k.file, err)
		}
		key, err = Parse(New())
	}
	if err != nil {
		return err
	}
	source := k.source
	k.source, k.advice = file, ""
	if err := k.store.Rotate(key); err != nil {
		k.source = source
		return err
	}
	k.log.Info("the cluster key is being rotated", "from", k.store.Rotation().From, "to", k.store.Rotation().Current)
	return nil
}

// others returns the keys in our file other than the sealing key.
func (k *Keeper) others() ([][]byte, error) {
	if k.file == "" {
		return nil, nil
	}
	keys, err := ReadAll(k.file)
	if err != nil || len(keys) < 2 {
		return nil, err
	}
	current := k.store.Rotation().Current
	return slices.DeleteFunc(keys, func(key []byte) bool {
		finger, err := seal.Fingerprint(key)
		return err != nil || finger == current
	}), nil
}

// DropKey begins to drop the old key of a rotation of several conductors.
func (k *Keeper) DropKey(ctx context.Context) error { return k.store.DropOldKey(ctx) }

// KeyStatus reports a rotation's progress and, in a cluster, which keys each member knows.
func (k *Keeper) KeyStatus(ctx context.Context) httpapi.KeyStatus {
	r := k.store.Rotation()
	k.mu.Lock()
	out := httpapi.KeyStatus{Key: r.Current, Rotating: r.From, Resealed: r.Sealed, Left: r.Left, Problem: r.Problem, Kept: k.file, Advice: k.advice}
	k.mu.Unlock()
	if k.store.Alone() {
		return out
	}
	out.Phase, out.New = r.Phase, r.To
	for _, m := range k.members.List(ctx) {
		row := httpapi.KeyMember{Name: m.Name, Problem: m.Problem}
		if m.Status != nil {
			if len(m.Status.Keys) > 0 {
				row.Key, row.Others = m.Status.Keys[0], m.Status.Keys[1:]
			}
			if m.Leader {
				out.Resealed, out.Left = m.Status.Turn.Sealed, m.Status.Turn.Left
				out.Problem = cmp.Or(m.Status.Turn.Problem, out.Problem)
			}
		}
		out.Members = append(out.Members, row)
	}
	slices.SortFunc(out.Members, func(a, b httpapi.KeyMember) int { return strings.Compare(a.Name, b.Name) })
	if r.Phase == raftstore.TurnSealed {
		out.Rotating, out.Old = "", r.From
	}
	out.Advice = cmp.Or(out.Advice, nextStep(out))
	return out
}

// nextStep is what the operator of several conductors has to do for a rotation.
func nextStep(s httpapi.KeyStatus) string {
	switch {
	case s.Old != "":
		return "nothing is encrypted with " + s.Old + " any more: \"ferrite secrets drop\" drops it on all conductors"
	case s.Rotating != "":
		return ""
	}
	know := map[string][]string{}
	for _, m := range s.Members {
		for _, key := range m.Others {
			know[key] = append(know[key], m.Name)
		}
	}
	all := slices.Sorted(maps.Keys(know))
	if len(all) == 0 {
		return ""
	}
	key := all[0] // several keys are handled one at a time
	var without []string
	for _, m := range s.Members {
		if !slices.Contains(know[key], m.Name) {
			without = append(without, m.Name)
		}
	}
	if len(without) > 0 {
		return "give " + key + " to " + prose.And(without) + " too: on a line of its own below the present one in the cluster_key_file, then reload"
	}
	return "all conductors know " + key + ": \"ferrite secrets rotate\" makes it the active key"
}

// Keep puts a key into our file. If that cannot be written but the operator has the key in a file, the operator must install it.
func (k *Keeper) Keep(key []byte) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	err := rewriteKeys(k.file, k.store.Rotation().From, key)
	if err == nil {
		return nil
	}
	if have, rerr := readOne(k.source); rerr == nil && bytes.Equal(have, key) {
		k.advice = fmt.Sprintf("start the conductor with --cluster-key-file %s from now on: the new key could not be written to %s", k.source, k.file)
		k.log.Warn("the new cluster key could not be kept where the old one is", "file", k.file, "error", err, "next_step", k.advice)
		return nil
	}
	return err
}

// Drop removes a key that no longer seals anything from our file. If the file is not writable, the operator must do it.
func (k *Keeper) Drop(old, key []byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.advice = ""
	if k.file == "" {
		return
	}
	was, err := seal.Fingerprint(old)
	if err == nil {
		err = rewriteKeys(k.file, was, key)
	}
	if err == nil {
		return
	}
	is, _ := seal.Fingerprint(key) // of a key that seals: cannot fail
	k.advice = fmt.Sprintf("on this conductor, %s could not be written: make the key with fingerprint %s the first in it, and take out the one with %s", k.file, is, was)
	k.log.Warn("the old cluster key could not be taken out of its file", "file", k.file, "error", err, "next_step", k.advice)
}
