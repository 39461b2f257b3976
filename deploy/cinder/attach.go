// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"ferrite/internal/openstack"
	"ferrite/node"
	"ferrite/node/inventory"
)

// maxData bounds the connection data of one volume, as JSON.
const maxData = 16 << 10

// note finds out which volumes have to be attached. It writes to Cinder only to detach the former volumes of a rebuilt instance.
func (w *work) note(ctx context.Context) error {
	deploys, c := w.n.ProvisionState == node.Deploying, connectorOf(w.n, w.records.Connectors)
	if deploys {
		if err := w.releaseFormer(ctx); err != nil {
			return err
		}
	}
	if len(w.records.Targets) == 0 {
		return nil
	}
	if err := checkTargets(c, w.records); err != nil {
		return err
	}
	if !deploys && w.notes.settled(w.n, w.records) && w.stillAttached(ctx) {
		return nil
	}
	moved := len(w.notes.Connectors) > 0 && !w.notes.current(c)
	if w.elsewhere(w.notes.Server) {
		w.notes.Server = ""
	}
	w.notes.Server = cmp.Or(w.notes.Server, w.n.InstanceUUID, w.n.UUID)
	w.notes.Connectors = append(slices.DeleteFunc(w.notes.Connectors, c.equal), c)
	for _, t := range w.records.Targets {
		if err := w.settle(ctx, volumeID(t), func(v volume) error { return w.noteVolume(t, v, moved) }); err != nil {
			return err
		}
	}
	if len(w.notes.Connectors) > maxConnectors || len(w.notes.Volumes) > maxVolumes {
		return errors.New("the volume connectors or targets of this instance have changed too often: undeploy the node")
	}
	return nil
}

// stillAttached checks settled volumes with one try each. An instance starts also while Cinder is down, because its storage may be up.
func (w *work) stillAttached(ctx context.Context) bool {
	for _, t := range w.records.Targets {
		if v, err := w.get(ctx, volumeID(t)); err != nil || v.attachedTo(w.servers()) == nil {
			return openstack.Temporary(err)
		}
	}
	return true
}

// noteVolume decides about one volume. moved says that the node's connectors have changed since it was connected.
func (w *work) noteVolume(t *inventory.VolumeTarget, v volume, moved bool) error {
	id := volumeID(t)
	x, a := w.notes.Volumes[id], v.attachedTo(w.servers())
	switch {
	case !mayUse(t, v) || x.Project != "" && x.Project != v.Project:
		return fmt.Errorf("volume %s now belongs to another project than the one that named it: delete volume target %s, and undeploy the node", id, t.UUID)
	case a == nil && !v.free() && (v.Status != attaching || !x.Pending):
		return notFree(id, v)
	}
	// An undeploy that has failed may have closed the connection of our own attachment.
	reopen := a != nil && a.Device == mountpoint && w.n.ProvisionState == node.Deploying
	x.Pending = x.Pending || a == nil || reopen || moved || lacksData(t)
	x.Project, x.Connected = v.Project, x.Connected || x.Pending
	w.notes.Volumes[id] = x
	if !x.Pending {
		return w.checkRoot(t, t.Properties)
	}
	return nil
}

// mayUse reports whether the volume belongs to the project that has named it, if one has.
func mayUse(t *inventory.VolumeTarget, v volume) bool {
	return t.Project == "" || t.Project == v.Project
}

func notFree(id string, v volume) error {
	err := fmt.Errorf("volume %s has status %.40q in Cinder: wanted available, or attached to this node's instance", id, v.Status)
	if slices.Contains([]string{reserved, attaching, detaching}, v.Status) {
		return busyError{err}
	}
	return err
}

// checkRoot refuses a boot from a volume that only a hypervisor could decrypt.
func (w *work) checkRoot(t *inventory.VolumeTarget, data object) error {
	if t.BootIndex == 0 && data["encrypted"] == true && describeVolumes(w.n, w.records).Root != "" {
		return fmt.Errorf("volume %s is encrypted, and firmware cannot boot from it: wanted a volume type without encryption", volumeID(t))
	}
	return nil
}

// eachPending runs a sequence on the volume of each target that is noted as pending. If it gives up, no volume stays reserved.
func (w *work) eachPending(ctx context.Context, sequence func(context.Context, *inventory.VolumeTarget, volume) error) error {
	for _, t := range w.records.Targets {
		if !w.notes.Volumes[volumeID(t)].Pending {
			continue
		}
		if err := w.settle(ctx, volumeID(t), func(v volume) error { return sequence(ctx, t, v) }); err != nil {
			w.takeBack(err, w.unreserveAll)
			return err
		}
	}
	return nil
}

// connect reserves the volumes and opens their connections. Their data is committed before the next part attaches them, because Cinder
// does not show it again.
func (w *work) connect(ctx context.Context) error {
	w.edits.Properties = map[string]object{}
	return w.eachPending(ctx, func(ctx context.Context, t *inventory.VolumeTarget, v volume) (err error) {
		w.edits.Properties[t.UUID], err = w.open(ctx, t, v)
		return err
	})
}

// open reserves a volume unless it is reserved or attached already, and returns the data of its connection.
func (w *work) open(ctx context.Context, t *inventory.VolumeTarget, v volume) (object, error) {
	if err := w.reserve(ctx, volumeID(t), v); err != nil {
		return nil, err
	}
	var answer object // with any other type, an error could quote the secret
	id, c := volumeID(t), w.notes.Connectors[len(w.notes.Connectors)-1]
	if err := w.act(ctx, id, "os-initialize_connection", object{"connector": c}, &answer); err != nil {
		return nil, err
	}
	info, _ := answer["connection_info"].(object)
	data, _ := info["data"].(object)
	if kind, _ := info["driver_volume_type"].(string); kind != t.VolumeType {
		return nil, fmt.Errorf("volume %s is reached by %.40q, but volume target %s has type %s: correct the target, or use another volume type", id, kind, t.UUID, t.VolumeType)
	}
	if text, _ := json.Marshal(data); len(text) > maxData {
		return nil, fmt.Errorf("the connection data of volume %s has %d bytes: wanted at most %d", id, len(text), maxData)
	}
	if err := checkData(t, data); err != nil && (t.BootIndex == 0 || len(data) == 0) { // the operating system may accept more than iPXE
		return nil, fmt.Errorf("the connection that Cinder has opened to volume %s cannot be used: %w", id, err)
	}
	data["volume_id"], data["ironic_volume_uuid"] = id, id
	return data, w.checkRoot(t, data)
}

func (w *work) reserve(ctx context.Context, id string, v volume) error {
	attached := v.attachedTo(w.servers()) != nil
	switch {
	case v.Project != w.notes.Volumes[id].Project:
		return fmt.Errorf("volume %s has gone to another project meanwhile: delete its volume target", id)
	case attached && v.Status == detaching && len(v.Attachments) == 1:
		return w.move(ctx, id, "os-roll_detaching")
	case attached:
		return nil
	case v.free():
		return w.move(ctx, id, "os-reserve")
	case v.Status == attaching:
		if other, err := w.reservedByOther(ctx, id); !other {
			return err
		}
	}
	return notFree(id, v)
}

// attach completes the attachments.
func (w *work) attach(ctx context.Context) error {
	err := w.eachPending(ctx, func(ctx context.Context, t *inventory.VolumeTarget, v volume) error {
		if v.attachedTo(w.servers()) != nil {
			return nil
		}
		if v.Status != attaching { // the reservation was taken back, and the connection may have been closed with it
			if err := w.reopen(ctx, t, v); err != nil {
				return err
			}
		}
		args := object{"instance_uuid": w.notes.Server, "mountpoint": mountpoint}
		if t.Properties["access_mode"] == "ro" {
			args["mode"] = "ro"
		}
		return w.act(ctx, volumeID(t), "os-attach", args, nil)
	})
	for _, t := range w.records.Targets {
		if x, noted := w.notes.Volumes[volumeID(t)]; noted && err == nil {
			x.Pending = false
			w.notes.Volumes[volumeID(t)] = x
		}
	}
	return err
}

// reopen opens a connection again, and requires the data that is committed.
func (w *work) reopen(ctx context.Context, t *inventory.VolumeTarget, v volume) error {
	if v.Status == inUse && !v.Multiattach { // another server was faster, and this machine must lose its access
		return cmp.Or(w.terminate(ctx, volumeID(t)), notFree(volumeID(t), v))
	}
	data, err := w.open(ctx, t, v)
	if err != nil {
		return err
	}
	now, _ := json.Marshal(data)
	if before, _ := json.Marshal(t.Properties); !bytes.Equal(now, before) {
		return fmt.Errorf("the connection to volume %s was closed while it was being attached: try again", volumeID(t))
	}
	return nil
}
