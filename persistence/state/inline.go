// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"

	"ferrite/node"
	"ferrite/persistence"
)

// inlineSet holds the records that still have their large parts inline, because they were written in the old formats. The index keeps it
// up to date for the records that it sees. It does not see those that were on disk only at the start: FindInline adds them.
type inlineSet struct {
	keys  map[persistence.Key]bool // the value is false if FindInline has added the key
	added chan struct{}            // capacity 1
}

func (s inlineSet) add(k persistence.Key) {
	s.keys[k] = true
	select {
	case s.added <- struct{}{}:
	default:
	}
}

var errWorthPacking = errors.New("the parts are worth packing")

// measure is a packer that packs nothing, but fails if Codec.split would.
func measure(parts ...any) ([]node.Large, error) {
	size := 0
	for _, v := range parts {
		if text, ok := v.(string); ok && len(text) >= persistence.MinLarge {
			return nil, errWorthPacking
		}
		text, _ := json.Marshal(v) // what cannot be encoded cannot be packed
		size += len(text)
	}
	if size >= persistence.MinLarge {
		return nil, errWorthPacking
	}
	return nil, nil
}

// hasInline reports whether the new formats would split a part off a value.
func hasInline(k persistence.Kind, v any) bool {
	of := partsOf[k]
	if of == nil || reflect.TypeOf(v) != k.Info().Value || reflect.ValueOf(v).IsNil() {
		return false
	}
	_, err := of.split(v, measure)
	return err != nil
}

// CountInline returns the number of records that are known to have large parts inline.
func (r *Replica) CountInline() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.x.inline.keys)
}

// Inline lists those records. Nodes come first, because they take memory.
func (r *Replica) Inline() []persistence.Key {
	r.mu.RLock()
	keys := slices.Collect(maps.Keys(r.x.inline.keys))
	r.mu.RUnlock()
	slices.SortFunc(keys, func(a, b persistence.Key) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.ID, b.ID)) })
	return keys
}

// InlineAdded returns a channel that receives after such a record was written. It serves one receiver, until a snapshot is restored.
func (r *Replica) InlineAdded() <-chan struct{} {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.x.inline.added
}

// FindInline reads the inventories and BIOS records, and adds those that are large and have no references. It decodes only short ones.
// No search is the last: a member that lags behind the switch still proposes the old form. Moved records are small, so that costs little.
func (r *Replica) FindInline(ctx context.Context) error {
	var found []persistence.Key
	for _, kind := range persistence.Kinds() {
		if partsOf[kind] == nil || !kind.Info().OnDisk || r.Len(kind) == 0 {
			continue
		}
		some, err := r.findBelow(RecordKey(persistence.Key{Kind: kind}), func(persistence.Key) bool { return true }, func(k persistence.Key, body []byte) (bool, error) {
			if ctx.Err() != nil || hasRefs(k, body) || len(body) < persistence.MinLarge {
				return false, ctx.Err()
			}
			if len(body) >= 2*persistence.MinLarge { // the rest of such a record is short
				return true, nil
			}
			v, err := r.Codec.Decode(k, body)
			return err == nil && hasInline(k.Kind, v), err
		})
		if err != nil {
			return err
		}
		found = append(found, some...)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range found {
		if !r.x.inline.keys[k] {
			r.x.inline.keys[k] = false
		}
	}
	return nil
}

// ForgetFound removes those of some keys that FindInline has added. They may have been deleted during the search, or have no large parts
// after all.
func (r *Replica) ForgetFound(keys []persistence.Key) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range keys {
		if !r.x.inline.keys[k] {
			delete(r.x.inline.keys, k)
		}
	}
}
