// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"ferrite/httpapi"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
)

// write puts a record whatever its revision; nil deletes it.
func (w *world) write(kind persistence.Kind, id string, value any) {
	key := persistence.Key{Kind: kind, ID: id}
	old, _ := w.store.Get(key)
	tx := persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Del: []persistence.Key{key}}
	if value != nil {
		tx.Del, tx.Put = nil, []persistence.Put{{Key: key, Value: value}}
	}
	if _, err := w.store.Commit(w.t.Context(), tx); err != nil {
		w.t.Error(err)
	}
}

// shuffle writes or deletes random nodes out of 90.
func (w *world) shuffle(rng *rand.Rand, changes int) {
	for range changes {
		id := fleetID(rng.IntN(90))
		if rng.IntN(8) == 0 {
			w.write(persistence.KindNode, id, nil)
			continue
		}
		w.write(persistence.KindNode, id, &node.Node{
			UUID: id, Name: []string{"", "a", "b", id[30:]}[rng.IntN(4)], Maintenance: rng.IntN(2) == 0, Shard: []string{"", "s", "t"}[rng.IntN(3)],
			ConductorGroup: []string{"", "g"}[rng.IntN(2)], ProvisionState: []node.State{node.Active, node.Enroll}[rng.IntN(2)],
			LastError: fmt.Sprintf("<\"%d\">\n\ndata: ", rng.Int()),
		})
	}
}

// forgetChanges pushes all single changes out of the store's memory.
func (w *world) forgetChanges() {
	for range 5 {
		w.write(persistence.KindSetting, "filler", make([]byte, 256<<10))
	}
}

// forgetful is a store that remembers no single change, so that no index can follow it.
type forgetful struct{ persistence.Store }

func (forgetful) Deltas(node.Rev, node.Rev, int) ([]persistence.Delta, bool) { return nil, false }

// A second server on the same store, without indexes and cache, is the reference.
func TestIndexesAndCacheChangeNoAnswer(t *testing.T) {
	slow.Costly(t)
	w := newWorld(t, func(c *httpapi.Config) { c.Limits.CachedBytes = 100 << 10 })
	plain := newWorld(t, func(c *httpapi.Config) { c.Store, c.Placement = forgetful{w.store}, nil })
	rng := rand.New(rand.NewPCG(1, 2))
	pick := func(of ...string) string { return of[rng.IntN(len(of))] }
	w.shuffle(rng, 60)
	for round := range 80 {
		if round%30 == 29 {
			w.forgetChanges()
		}
		path := "/v1/nodes?limit=9" + pick("", "", "&detail=true") + pick("", "&sort_dir=desc") + pick("", "", "", "&sort_key=name", "&sort_key=shard") +
			pick("", "&maintenance=yes", "&shard=s", "&shard=s,t", "&shard=", "&conductor_group=G", "&conductor_group=", "&provision_state=active&maintenance=0")
		minor, header := pick("1.82", "1.115"), "Ferrite-Extensions: "+pick("0", "1")
		for path != "" {
			w.shuffle(rng, 2)
			got, want := w.at(minor).want(200, "GET", path, "", header), plain.at(minor).want(200, "GET", path, "", header)
			if got.text != want.text {
				t.Fatalf("%s:\n got %s\nwant %s", path, got.text, want.text)
			}
			next, _ := got.get("next").(string)
			path = strings.TrimPrefix(next, "http://h:6385")
		}
	}
}

// workCounter counts the nodes that are walked, and those that are encoded in detail.
type workCounter struct {
	persistence.Store
	members
	walked, encoded atomic.Int64
}

func (c *workCounter) Nodes(after *node.Node, fn func(*node.Node) bool) {
	c.Store.Nodes(after, func(n *node.Node) bool { c.walked.Add(1); return fn(n) })
}

func (c *workCounter) OwnerOf(*node.Node) string { c.encoded.Add(1); return "" }

func TestIndexesAndCacheSaveTheWork(t *testing.T) {
	var c workCounter
	w := newWorld(t, func(cfg *httpapi.Config) { c.Store, cfg.Store, cfg.Members = cfg.Store, &c, &c })
	rng := rand.New(rand.NewPCG(3, 4))
	w.shuffle(rng, 100)
	for _, query := range []string{"sort_key=name", "sort_dir=desc", "provision_state=active", "instance_uuid=" + fleetID(1)} {
		w.want(200, "GET", "/v1/nodes/detail?"+query, "")
		w.shuffle(rng, 3)
		c.walked.Store(0)
		c.encoded.Store(0)
		if w.want(200, "GET", "/v1/nodes/detail?"+query, ""); c.walked.Load() > 0 || c.encoded.Load() > 3 {
			t.Errorf("%s after 3 changes: walked %d nodes, encoded %d", query, c.walked.Load(), c.encoded.Load())
		}
	}
}

func TestAFullCacheTakesNodesThatHaveGrown(t *testing.T) {
	var c workCounter
	w := newWorld(t, func(cfg *httpapi.Config) { cfg.Members, cfg.Limits.CachedBytes = &c, 100<<10 })
	for _, text := range []string{"", strings.Repeat("x", 300)} {
		for i := range 60 {
			w.write(persistence.KindNode, fleetID(i), &node.Node{UUID: fleetID(i), LastError: text})
		}
		w.want(200, "GET", "/v1/nodes/detail", "")
	}
	c.encoded.Store(0)
	if w.want(200, "GET", "/v1/nodes/detail", ""); c.encoded.Load() < 15 || c.encoded.Load() > 40 {
		t.Errorf("%d of 60 nodes were encoded again; about half fit into the cache", c.encoded.Load())
	}
}
