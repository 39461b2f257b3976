// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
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
	"time"

	"ferrite/httpapi"
	"ferrite/internal/text/prose"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
)

// Keeper rotates the cluster key and maintains the file that it was read from. The new key is added before it seals
// anything. At the end the old one moves to a file beside it, for older backups. In a cluster each conductor does so
// with its own file.
type Keeper struct {
	file    string // where the key is kept; "" = unknown
	log     *slog.Logger
	store   *raftstore.Keyring
	members *raftstore.Members
	alone   bool // the conductor cannot have peers

	beginning sync.Mutex // lets one request at a time begin a lone rotation

	mu     sync.Mutex // guards the fields below; the store is not called under it
	source string     // file that the new key was read from
	advice string
}

// NewKeeper keeps the keys in a file; "" = the file is unknown. Attach must follow before any other method.
func NewKeeper(file string, log *slog.Logger) *Keeper { return &Keeper{file: file, log: log} }

// Attach names the store whose keys are kept. The store is made later than the Keeper, because it calls Keep and Drop.
func (k *Keeper) Attach(s *raftstore.Store) {
	k.store, k.members = s.Keys, s.Members
	k.alone = s.Keys.Alone()
}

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
	if !k.alone {
		if file != "" {
			return errors.New("the key of several conductors is not read from a file of one of them: put it below the present one in the cluster_key_file of each, reload all, and rotate without a file")
		}
		return k.store.RotateTogether(ctx, to)
	}
	k.beginning.Lock()
	defer k.beginning.Unlock()
	if k.store.Rotation().From != "" {
		return raftstore.ErrRotating
	}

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
		key, err = Parse(New())
	}
	if err != nil {
		return err
	}

	former := k.setSource(file)
	if err := k.store.Rotate(key); err != nil {
		k.setSource(former)
		var unkept *unkeptKey
		if errors.As(err, &unkept) { // nobody has this key, so nobody can add it
			return fmt.Errorf("a new key cannot be kept in %s (%w): make one with \"ferrite cluster key\" and name its file", k.file, unkept.cause)
		}
		return err
	}
	k.log.Info("the cluster key is being rotated", "from", k.store.Rotation().From, "to", k.store.Rotation().Current)
	return nil
}

func (k *Keeper) setSource(file string) (former string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	former = k.source
	k.source = file
	return former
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

// RotatingFor returns how long a rotation, or the dropping of the old key, has been going on; 0 = neither is.
func (k *Keeper) RotatingFor() time.Duration { return k.store.RotatingFor() }

// KeyStatus reports a rotation's progress and, in a cluster, which keys each member knows.
func (k *Keeper) KeyStatus(ctx context.Context) httpapi.KeyStatus {
	r := k.store.Rotation()
	k.mu.Lock()
	out := httpapi.KeyStatus{Key: r.Current, Rotating: r.From, Resealed: r.Sealed, Left: r.Left, Problem: r.Problem, Kept: k.file, Advice: k.advice}
	source := k.source
	k.mu.Unlock()
	out.Places = places(k.file, source)
	if k.alone {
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
