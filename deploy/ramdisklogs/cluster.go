// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ramdisklogs

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"ferrite/deploy/ramdisklogs/logbundle"
	"ferrite/node"
)

// rpcPrefix tells these calls from the other calls between conductors.
const rpcPrefix = "ramdisklogs1"

const (
	callTimeout = 10 * time.Second
	storeWait   = 3 * time.Second // how long a listing waits for logs that are on their way
)

// request asks for the list of a node's bundles, or with ID for one archive.
type request struct {
	Node   string
	Prefix string
	ID     string `json:",omitzero"`
}

type reply struct {
	Refusal  string            `json:",omitzero"`
	Logs     []logbundle.About `json:",omitzero"`
	Warnings []string          `json:",omitzero"`
	Archive  []byte            `json:",omitzero"`
}

// List merges what the conductors keep of a node, and names those that could not be asked.
func (k *Keeper) List(ctx context.Context, conductors []string, n *node.Node) logbundle.Listing {
	conductors = slices.Compact(slices.Sorted(slices.Values(conductors)))
	replies, failures := make([]reply, len(conductors)), make([]error, len(conductors))
	var calls sync.WaitGroup
	for i, name := range conductors {
		calls.Go(func() { replies[i], failures[i] = k.call(ctx, name, request{Node: n.UUID, Prefix: prefix(n)}) })
	}
	calls.Wait()
	list := logbundle.Listing{Logs: []logbundle.About{}, NotAsked: []logbundle.NotAsked{}, Warnings: []string{}}
	for i, r := range replies {
		if list.Logs, list.Warnings = append(list.Logs, r.Logs...), append(list.Warnings, r.Warnings...); failures[i] != nil {
			list.NotAsked = append(list.NotAsked, logbundle.NotAsked{Conductor: conductors[i], Reason: failures[i].Error()})
		}
	}
	slices.SortFunc(list.Logs, func(a, b logbundle.About) int { return cmp.Compare(b.ID, a.ID) })
	return list
}

// Archive reads a bundle from the first conductor that has it. Without one, it returns logbundle.ErrRemoved only if all have answered.
func (k *Keeper) Archive(ctx context.Context, conductors []string, n *node.Node, id string) ([]byte, error) {
	conductors = slices.Compact(slices.Sorted(slices.Values(conductors)))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		archive []byte
		err     error
	}
	answers := make(chan answer, len(conductors))
	for _, name := range conductors {
		go func() {
			r, err := k.call(ctx, name, request{Node: n.UUID, Prefix: prefix(n), ID: id})
			if err != nil {
				err = fmt.Errorf("conductor %s was not asked: %w", name, err)
			}
			answers <- answer{r.Archive, err}
		}()
	}
	var failed error
	for range conductors {
		a := <-answers
		if a.archive != nil {
			return a.archive, nil
		}
		failed = cmp.Or(failed, a.err)
	}
	return nil, cmp.Or(failed, logbundle.ErrRemoved)
}

// call runs a request on a conductor, which may be this one.
func (k *Keeper) call(ctx context.Context, to string, q request) (r reply, err error) {
	if to == k.cfg.Name {
		return k.handle(ctx, q)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	body, _ := json.Marshal(q) // strings always encode
	body, err = k.cfg.Peers.Call(ctx, to, append([]byte(rpcPrefix), body...))
	body, answered := bytes.CutPrefix(body, []byte(rpcPrefix))
	if err != nil || !answered {
		return r, errors.New("it is down or does not answer")
	}
	if err = json.Unmarshal(body, &r); err == nil && r.Refusal != "" {
		err = errors.New(r.Refusal)
	}
	return r, err
}

// Serve returns a handler that answers these calls of other conductors and passes all other calls to next.
func (k *Keeper) Serve(next func(context.Context, []byte) []byte) func(context.Context, []byte) []byte {
	return func(ctx context.Context, body []byte) []byte {
		body, ours := bytes.CutPrefix(body, []byte(rpcPrefix))
		if !ours {
			return next(ctx, body)
		}
		var q request
		var r reply
		err := json.Unmarshal(body, &q)
		if err == nil {
			r, err = k.handle(ctx, q)
		}
		if err != nil {
			r.Refusal = err.Error()
		}
		body, _ = json.Marshal(r) // the caller reports an empty answer
		return append([]byte(rpcPrefix), body...)
	}
}

func (k *Keeper) handle(ctx context.Context, q request) (r reply, err error) {
	if q.ID == "" {
		r.Warnings = k.settle(ctx, q.Node)
	}
	entries, err := k.folder.named(q.Prefix)
	for _, e := range entries {
		if e.id == q.ID { // the path comes from the folder, never from the request
			if r.Archive, err = os.ReadFile(filepath.Join(k.cfg.Dir, e.name)); unlessMissing(err) != nil {
				return reply{}, errors.New("it cannot read the stored archive")
			}
			return r, nil
		}
		if q.ID != "" {
			continue
		}
		if about, exists := k.folder.about(e); exists {
			about.Conductor = k.cfg.Name
			r.Logs = append(r.Logs, about)
		}
	}
	return r, err
}

// settle waits briefly for a node's logs that are on their way, and says why the latest may be missing.
func (k *Keeper) settle(ctx context.Context, uuid string) (warnings []string) {
	switch {
	case !k.wants(true):
		return []string{"conductor " + k.cfg.Name + " collects no logs: agent.deploy_logs_collect is never"}
	case k.cfg.DiskFull():
		return []string{"conductor " + k.cfg.Name + " stores no new logs: " + errDiskLow.Error()}
	}
	ctx, cancel := context.WithTimeout(ctx, storeWait)
	defer cancel()
	for _, j := range k.jobsOf(uuid) {
		select {
		case <-j.done:
		case <-ctx.Done():
			return []string{"conductor " + k.cfg.Name + " is still collecting logs of this node"}
		}
	}
	return nil
}
