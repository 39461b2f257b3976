// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/google/uuid"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// Inspector runs hooks and inspection rules. It does no IO.
type Inspector interface {
	Process(at inventory.Around, report node.Inspection, inBand bool, rules []*inventory.InspectionRule) inventory.Inspected
}

// findings processes the inspection that a message carries; nil = it carries none. Their Records are a persistence.Tx.
func (a *nodeActor) findings(env node.Env, m node.Msg) *node.Findings {
	var report *node.Inspection
	inBand := false
	switch m := m.(type) {
	case node.ContinueInspection:
		report, inBand = &node.Inspection{Inventory: m.Inventory, PluginData: m.PluginData}, true
	case node.Done:
		if m.Learned != nil {
			report = m.Learned.Inspection
		}
	}
	if report == nil || a.f.cfg.Inspector == nil {
		return nil
	}
	if a.unstorable != nil {
		return &node.Findings{Err: "the result cannot be stored: " + a.unstorable.Error()}
	}
	var rules []*inventory.InspectionRule
	persistence.Each(a.f.cfg.Store, 0, "", func(r *inventory.InspectionRule) bool { rules = append(rules, r); return true })
	stored, _ := persistence.One[inventory.Hardware](a.f.cfg.Store, a.uuid)
	at := a.f.AroundMachine(a.n, stored)
	at.Node, _ = a.f.withSmallDrive(at.Node) // without the content, only a rule that edits the drive fails
	result := a.f.cfg.Inspector.Process(at, *report, inBand, rules)
	if result.Err == "" {
		tx, err := a.inspectedRecords(env, at, &result)
		result.Records, result.Err = tx, text(err)
	}
	return &result.Findings
}

// inspectedRecords are the writes of ports and inventory. Unique keys are checked here so that a clash fails the inspection with a reason.
func (a *nodeActor) inspectedRecords(env node.Env, at inventory.Around, result *inventory.Inspected) (tx persistence.Tx, err error) {
	claimed := map[string]bool{}
	claim := func(id string, keys []string) error {
		for _, key := range keys {
			if holder, held := a.f.cfg.Store.Holder(key); held && holder.ID != id || claimed[key] {
				return fmt.Errorf("%s is already in use: change the inspection rule that sets it", strings.Replace(key, "/", " ", 1))
			}
			claimed[key] = true
		}
		return nil
	}
	if err := claim(a.uuid, uniq(result.Want)); err != nil {
		return tx, err
	}
	at.Node = at.Node.Clone()
	at.Node.Intent = nil // the inspection itself holds the lock
	for _, m := range a.portChanges(at.Ports, result) {
		change := inventory.PortRules.Change(m)
		key := persistence.Key{Kind: persistence.KindPort, ID: change.UUID()}
		old, _ := a.f.cfg.Store.Get(key)
		d, err := change.Step(env, at, old.Value)
		if err = cmp.Or(err, claim(key.ID, d.Unique)); err != nil {
			return tx, err
		}
		tx.If = append(tx.If, persistence.Cond{Key: key, Rev: old.Rev})
		if d.Delete {
			tx.Del = append(tx.Del, key)
		} else {
			tx.Put = append(tx.Put, persistence.Put{Key: key, Value: d.Next, Uniq: d.Unique})
		}
	}
	if h := result.Hardware; h != nil {
		h.CreatedAt = env.Now
		tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindInventory, ID: a.uuid}, Value: h})
	}
	return tx, nil
}

// portChanges are the requests that turn the node's ports into those of the result.
func (a *nodeActor) portChanges(ports []*inventory.Port, result *inventory.Inspected) (changes []node.Msg) {
	wanted := make(map[string]*inventory.Port, len(result.Ports))
	for _, p := range result.Ports {
		wanted[p.UUID] = p
	}
	for _, old := range ports {
		switch want := wanted[old.UUID]; {
		case want == nil:
			changes = append(changes, inventory.Delete[inventory.Port]{UUID: old.UUID})
		case !reflect.DeepEqual(old, want):
			changes = append(changes, inventory.Update[inventory.Port]{Want: want, Changed: wire.Ports.Patchable()})
		}
	}
	var taken []string
	for _, p := range result.Ports {
		if p.UUID != "" {
			continue
		}
		if _, held := a.f.cfg.Store.Holder("mac/" + p.Address); held { // some BMCs give their USB network card the same address in every machine
			taken = append(taken, p.Address)
			continue
		}
		p.UUID, result.Created = uuid.NewString(), append(result.Created, p.Address)
		changes = append(changes, inventory.Create[inventory.Port]{New: p})
	}
	if len(taken) > 0 {
		result.Log = append(result.Log, "No port was created for "+strings.Join(taken, ", ")+": another node has that address. "+
			"Delete that node's port, or this machine's agent will match both nodes and be refused.")
	}
	return changes
}

// withFindings adds the records of accepted findings to the node's entry.
func withFindings(tx *persistence.Tx, f *node.Findings) {
	if f == nil {
		return
	}
	more, _ := f.Records.(persistence.Tx)
	tx.If, tx.Put, tx.Del = append(tx.If, more.If...), append(tx.Put, more.Put...), append(tx.Del, more.Del...)
}

// findingsRefused fails an inspection whose result the store will never take, instead of leaving it to a timeout.
func (a *nodeActor) findingsRefused(c actor.Context, p *pending, err error) {
	a.unstorable = err
	defer func() { a.unstorable = nil }()
	a.stepAgain(c, p)
}

// callWebhook runs an api-call action of an inspection rule.
func (f *Fleet) callWebhook(s node.StepSpec) (node.Done, bool) {
	args, _ := s.Args[node.WebhookArgs].(map[string]any)
	err := f.cfg.Webhook(f.ctx, args)
	return node.Done{Err: text(err)}, f.ctx.Err() == nil
}

// portless reports whether a node has no port by which an agent could find it.
func (f *Fleet) portless(n *node.Node) bool {
	return !slices.ContainsFunc(f.cfg.Store.PortAddresses(n.UUID), func(mac string) bool { return !inventory.SharedMAC(mac) })
}
