// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"sync"
	"time"

	"ferrite/client"
)

const (
	markKey   = "terraform_unsaved"     // in an allocation's extra: the name of the state that may lack it
	clearWait = 1500 * time.Millisecond // Terraform kills a provider two seconds after it has asked it to end
)

// marks is the journal's copy on the allocations themselves, which outlives a working folder.
type marks struct {
	api    *API
	state  string
	marked sync.Map // UUIDs
}

// MarkAllocations keeps the journal in the cluster too, and reads what killed runs of the named state have left there.
func (a *API) MarkAllocations(ctx context.Context, state string) error {
	all, err := ask(ctx, a, func() ([]*client.Allocation, error) { return a.Client.Allocations(ctx) })
	if err != nil {
		return err
	}

	a.Journal.marks = &marks{api: a, state: state}
	for _, x := range all {
		if x.Extra[markKey] == state {
			a.Journal.left.Store(x.UUID, x.Name)
			a.Journal.marks.marked.Store(x.UUID, nil)
		}
	}
	return nil
}

func (m *marks) add(x *client.Allocation) {
	x.Extra = map[string]any{markKey: m.state}
	m.marked.Store(x.UUID, nil)
}

// clear empties the marks of the reported allocations. The next run clears those that it misses.
func (m *marks) clear(reported *sync.Map) {
	ctx, cancel := context.WithTimeout(context.Background(), clearWait)
	defer cancel()

	var all sync.WaitGroup
	for uuid := range m.marked.Range {
		if _, known := reported.Load(uuid); known {
			all.Go(func() { _ = m.api.patchAllocation(ctx, uuid.(string), "/extra/"+markKey, "") })
		}
	}
	all.Wait()
}
