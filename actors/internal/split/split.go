// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package split

import (
	"cmp"
	"encoding/json"
	"slices"

	"ferrite/persistence"
)

// Bounds of one entry, well below those of the log: sealing makes a record longer.
const (
	maxRecords = 250 // each takes up to four of the log's 1,024 parts
	maxBytes   = 64 << 10
	// Below leastBytes, the resources are not the reason why an entry is too big.
	leastBytes = 8 << 10
)

// write is the change of one resource.
type write struct {
	key   persistence.Key
	put   *persistence.Put // nil = it is deleted
	bytes int
}

// Dependents returns entries that together do what tx does, with the writes of all other kinds in the last one; nil = splitting would not
// help. Each entry has the conditions on those other records, so a conductor that has lost the node writes nothing more (S2).
func Dependents(tx persistence.Tx) []persistence.Tx {
	last := tx
	last.If, last.Put, last.Del = nil, nil, nil
	conditions := map[persistence.Key][]persistence.Cond{}
	for _, c := range tx.If {
		if dependent(c.Key) {
			conditions[c.Key] = append(conditions[c.Key], c)
		} else {
			last.If = append(last.If, c)
		}
	}
	var writes []write
	for i, p := range tx.Put {
		if !dependent(p.Key) {
			last.Put = append(last.Put, p)
			continue
		}
		data, _ := json.Marshal(p.Value) // the store reports a value that cannot be encoded
		writes = append(writes, write{p.Key, &tx.Put[i], len(data)})
	}
	for _, k := range tx.Del {
		if dependent(k) {
			writes = append(writes, write{k, nil, len(k.ID)})
		} else {
			last.Del = append(last.Del, k)
		}
	}
	total := 0
	for _, w := range writes {
		total += w.bytes
	}
	if total < leastBytes {
		return nil
	}
	// Ports come first, so that none is left in a group that is gone.
	slices.SortStableFunc(writes, func(a, b write) int { return cmp.Compare(a.key.Kind, b.key.Kind) })
	var all []persistence.Tx
	for len(writes) > 0 {
		part := persistence.Tx{If: slices.Clone(last.If), Reserve: tx.Reserve}
		for n, bytes := 0, 0; len(writes) > 0 && (n == 0 || n < maxRecords && bytes+writes[0].bytes <= maxBytes); writes = writes[1:] {
			w := writes[0]
			n, bytes = n+1, bytes+w.bytes
			if part.If = append(part.If, conditions[w.key]...); w.put != nil {
				part.Put = append(part.Put, *w.put)
			} else {
				part.Del = append(part.Del, w.key)
			}
		}
		all = append(all, part)
	}
	return append(all, last)
}

func dependent(k persistence.Key) bool { return k.Kind.Info().Owner != nil }
