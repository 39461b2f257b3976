// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"slices"
	"sync"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	maxFactBytes = 4 << 10 // of one client
	textBytes    = 16      // that a text takes beside its characters
	rootAge      = time.Hour
)

// facts are what a BMC has said, and will say again. They are all forgotten when it lacks a resource, or shows another machine.
type facts struct {
	mu      sync.Mutex
	machine node.Identity // that the BMC has shown last
	all     []fact        // the oldest first
}

type fact struct {
	key    string
	values []string
	read   time.Time
}

func (f fact) size() int {
	bytes := len(f.key) + 4*textBytes
	for _, value := range f.values {
		bytes += len(value) + textBytes
	}
	return bytes
}

// Remember keeps some texts under a key. The oldest facts make room.
func (c *Client) Remember(key string, values []string) {
	c.facts.mu.Lock()
	defer c.facts.mu.Unlock()
	all := slices.DeleteFunc(c.facts.all, func(f fact) bool { return f.key == key })
	if added := (fact{key, slices.Clone(values), time.Now()}); len(values) > 0 && added.size() <= maxFactBytes {
		all = append(all, added)
	}

	bytes := 0
	for i, f := range slices.Backward(all) {
		if bytes += f.size(); bytes > maxFactBytes {
			all = slices.Delete(all, 0, i+1)
			break
		}
	}
	c.facts.all = all
}

// Recall returns the texts of a key if they were read after a time, and else nil.
func (c *Client) Recall(key string, since time.Time) []string {
	c.facts.mu.Lock()
	defer c.facts.mu.Unlock()
	for _, f := range c.facts.all {
		if f.key == key && f.read.After(since) {
			return slices.Clone(f.values)
		}
	}
	return nil
}

// Forget drops all that is remembered.
func (c *Client) Forget() {
	c.facts.mu.Lock()
	defer c.facts.mu.Unlock()
	c.facts.all = nil
}

// PassOn gives what is known of the BMC to the client of the account's next password.
func (c *Client) PassOn(password string) {
	place := c.place
	place.Password = password
	next := c.e.Open(place)
	defer next.Release()
	next.service.CompareAndSwap(nil, c.service.Load())
	next.system.CompareAndSwap(nil, c.system.Load())

	c.facts.mu.Lock()
	machine, all := c.facts.machine, slices.Clone(c.facts.all)
	c.facts.mu.Unlock()
	next.facts.mu.Lock()
	defer next.facts.mu.Unlock()
	next.facts.machine, next.facts.all = machine, all
}

// see notes the machine that a reading has shown.
func (f *facts) see(shown node.Identity) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.machine.Conflicts(shown) {
		f.machine, f.all = node.Identity{}, nil
	}
	f.machine = f.machine.With(shown)
}

// rootLinks are those that are remembered of a service root. The word expands follows them if the BMC offers $expand.
var rootLinks = []string{"Systems", "Chassis", "UpdateService", "Registries"}

// rememberRoot passes over a root that lacks a link, because the BMC may still be starting.
func (c *Client) rememberRoot(root resource.Object) {
	var values []string
	for _, name := range rootLinks {
		values = append(values, root.Link(name))
	}
	if root.Bool("ProtocolFeaturesSupported", "ExpandQuery", "NoLinks") {
		values = append(values, "expands")
	}
	if !slices.Contains(values, "") {
		c.Remember(c.place.Root, values)
	}
}

// Root returns the service root, or only its rootLinks and its offer of $expand if those are remembered.
func (c *Client) Root(ctx context.Context, by Caller) (resource.Object, error) {
	values := c.Recall(c.place.Root, time.Now().Add(-rootAge))
	if values == nil {
		root, err := c.Get(ctx, by, c.place.Root)
		c.rememberRoot(root)
		return root, err
	}

	expand := map[string]any{"NoLinks": len(values) > len(rootLinks)}
	root := resource.Object{"ProtocolFeaturesSupported": map[string]any{"ExpandQuery": expand}}
	for i, name := range rootLinks {
		root[name] = map[string]any{"@odata.id": values[i]}
	}
	return root, nil
}
