// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fill

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"ferrite/bench/internal/machines"
	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const (
	atOnce   = 16              // nodes
	patience = 5 * time.Minute // for one node
)

// Order says what a range of nodes gets. All get four ports.
type Order struct {
	Names  []string `json:"names"`            // of nodes that are available
	First  int      `json:"first"`            // the number of the first one's machine; the others follow
	Drive  int      `json:"drive,omitempty"`  // bytes of a config drive; 0 = bare nodes, without drive, inventory, BIOS settings and firmware
	Deploy bool     `json:"deploy,omitempty"` // false = the nodes stay available, and get their drives by PATCH
}

// Nodes carries out an order.
func Nodes(ctx context.Context, c *conductor.Conductor, o Order) error {
	api := client.New(c.APIURL(), client.WithConnections(atOnce), client.WithVersion("1.89"), client.WithRetry(30, time.Second))
	f := filler{Order: o, store: c.Store(), api: api, conductor: c}
	defer f.api.Close()
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(atOnce)
	for i, name := range o.Names {
		g.Go(func() error {
			if err := f.fill(ctx, name, o.First+i); err != nil {
				return fmt.Errorf("filling node %s: %w", name, err)
			}
			return nil
		})
	}
	return g.Wait()
}

type filler struct {
	Order
	store     persistence.Store
	api       *client.Client
	conductor *conductor.Conductor
}

func (f filler) fill(ctx context.Context, name string, machine int) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	key, found := f.store.Holder("name/" + name)
	if !found {
		return errors.New("there is no such node")
	}
	if _, err := f.store.Commit(ctx, f.hardware(key.ID, machine)); err != nil {
		return err
	}
	if f.Drive > 0 {
		if err := f.firmware(ctx, key.ID, machine); err != nil {
			return err
		}
	}
	switch {
	case f.Deploy:
		return f.deploy(ctx, key.ID, machine)
	case f.Drive > 0:
		_, err := f.api.Patch(ctx, key.ID, client.Op{Op: "add", Path: "/instance_info/configdrive", Value: machines.Drive(machine, f.Drive)})
		return err
	}
	return nil
}

// hardware creates a node's ports and, unless it is bare, its inventory and BIOS settings.
func (f filler) hardware(id string, machine int) (tx persistence.Tx) {
	now := time.Now().UTC()
	create := func(id string, value any) {
		key := persistence.Key{Kind: persistence.KindFor(value), ID: id}
		tx.If = append(tx.If, persistence.Cond{Key: key})
		tx.Put = append(tx.Put, persistence.Put{Key: key, Value: value, Uniq: key.Kind.Info().Unique(value)})
	}
	for i := range machines.Ports {
		p := inventory.Defaults()
		chassis, name, at := machines.Switch(machine, i)
		p.UUID, p.NodeUUID, p.Address, p.CreatedAt, p.PXEEnabled = uuid.NewString(), id, machines.MAC(machine, i), now, i == 0
		p.LocalLinkConnection = map[string]any{"switch_id": chassis, "switch_info": name, "port_id": at}
		create(p.UUID, p)
	}
	if f.Drive > 0 {
		h := &inventory.Hardware{UUID: id, CreatedAt: now}
		h.Inventory, h.PluginData = machines.Inventory(machine)
		create(id, h)
		create(id, (*inventory.BIOS)(nil).Learnt(id, machines.BIOS(machine), now))
	}
	return tx
}

// firmware has the node's actor store a reading of its BMC, so that the node has its summary before anything is measured.
func (f filler) firmware(ctx context.Context, id string, machine int) error {
	plate, components := machines.Firmware(machine)
	for {
		n, found := f.store.Node(id)
		if !found {
			return errors.New("it was deleted")
		}
		_, err := f.conductor.Fleet().Do(ctx, id, node.Meta{}, node.RecordHardware{Base: n.Outer, Learned: &node.Learned{Nameplate: &plate, Inventory: &components}})
		if refused, ok := errors.AsType[*node.Error](err); !ok || refused.Kind != node.Conflict || !ctxtime.Sleep(ctx, 5*time.Millisecond) {
			return err
		}
	}
}

func instance(machine int) map[string]any {
	return map[string]any{
		"image_source": uuid.NewString(), "root_gb": "400", "display_name": fmt.Sprintf("instance-%06d", machine), "vcpus": "128", "memory_mb": "524288",
	}
}

// deploy gives a node an instance, as Nova does, and waits until it is active. The deploy interface is fake, so the image is never fetched.
func (f filler) deploy(ctx context.Context, id string, machine int) error {
	if _, err := f.api.Patch(ctx, id,
		client.Op{Op: "add", Path: "/deploy_interface", Value: "fake"},
		client.Op{Op: "add", Path: "/instance_uuid", Value: uuid.NewString()},
		client.Op{Op: "add", Path: "/instance_info", Value: instance(machine)},
	); err != nil {
		return err
	}
	body := map[string]any{}
	if f.Drive > 0 {
		body["configdrive"] = machines.Drive(machine, f.Drive)
	}
	if err := f.api.SetProvisionWith(ctx, id, "active", body); err != nil {
		return err
	}
	for ctxtime.Sleep(ctx, 5*time.Millisecond) {
		switch n, found := f.store.Node(id); {
		case !found:
			return errors.New("it was deleted")
		case n.ProvisionState == node.DeployFailed:
			return fmt.Errorf("its deployment failed: %s", n.LastError)
		case n.ProvisionState == node.Active && n.Intent == nil:
			return nil
		}
	}
	return fmt.Errorf("waiting until it is active: %w", ctx.Err())
}
