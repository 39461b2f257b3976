// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/node"
	"ferrite/node/inventory"
)

// takeBackTime is how long a part that has failed may spend on its unfinished work.
const takeBackTime = 30 * time.Second

// scope says what is ended on a volume. Each includes the ones before it.
type scope int

const (
	reservations scope = iota // no machine has used these
	ownAttachments
	allAttachments // also the one that Nova has made
)

// noteTargets adds the volumes that were attached before an adoption. It has its own commit, because Nova deletes the targets also
// after an undeploy that has failed.
func (w *work) noteTargets(context.Context) error {
	for _, t := range w.records.Targets {
		if _, noted := w.notes.Volumes[volumeID(t)]; !noted && isVolumeID(t.VolumeID) && len(w.notes.Volumes) < maxVolumes {
			w.notes.Volumes[volumeID(t)] = note{Project: t.Project}
		}
	}
	return nil
}

// tearDown detaches all volumes and deletes the targets. It ends Nova's attachments too: Nova would do that only after the cleaning has
// begun, whose agent erases every disk that it sees.
func (w *work) tearDown(ctx context.Context) error {
	for _, t := range w.records.Targets {
		w.edits.DeleteTargets = append(w.edits.DeleteTargets, t.UUID)
		if _, noted := w.notes.Volumes[volumeID(t)]; !noted && isVolumeID(t.VolumeID) {
			w.notes.Volumes[volumeID(t)] = note{Project: t.Project}
		}
	}
	for _, id := range w.notes.ids() {
		if err := w.release(ctx, id, allAttachments); err != nil {
			return err
		}
	}
	return nil
}

// checkDetached keeps a cleaning's agent from a machine with volumes. No undeploy precedes the cleaning of a manageable node.
func (w *work) checkDetached(ctx context.Context) error {
	for _, t := range w.records.Targets {
		id := volumeID(t)
		if !isVolumeID(id) {
			continue
		}
		err := w.settle(ctx, id, func(v volume) error {
			if v.attachedTo(w.servers()) != nil {
				return fmt.Errorf("volume %s is attached to this machine, and a cleaning or an installer could erase it: adopt and undeploy the node, or detach the volume", id)
			}
			return nil
		})
		if err = w.unlessGone(ctx, id, t.Project, err); err != nil {
			return err
		}
	}
	return nil
}

// releaseFormer detaches the volumes that are no longer among the targets.
func (w *work) releaseFormer(ctx context.Context) error {
	for _, id := range w.notes.ids() {
		if !slices.ContainsFunc(w.records.Targets, func(t *inventory.VolumeTarget) bool { return volumeID(t) == id }) {
			if err := w.release(ctx, id, allAttachments); err != nil {
				return err
			}
		}
	}
	if len(w.notes.Volumes) == 0 {
		w.notes.Server, w.notes.Connectors = "", nil
	}
	return nil
}

// cleanUp follows a failed flow. A deployment that leaves its machine off gives up its own attachments; Nova's stay with Nova.
func (w *work) cleanUp(ctx context.Context) error {
	detach := w.n.ProvisionState == node.DeployFailed && w.n.DriverInternalInfo[node.VolumesDeployed] == true && w.n.PowerState == node.PowerOff
	var errs []error
	for _, id := range w.notes.ids() {
		switch x := w.notes.Volumes[id]; {
		case detach && x.Connected:
			errs = append(errs, w.release(ctx, id, ownAttachments))
		case x.Pending:
			errs = append(errs, w.release(ctx, id, reservations))
		}
	}
	return errors.Join(errs...)
}

// release ends what a volume has in a scope, and forgets the volume if nothing is left.
func (w *work) release(ctx context.Context, id string, most scope) error {
	x, left := w.notes.Volumes[id], false
	err := w.settle(ctx, id, func(v volume) error {
		a := v.attachedTo(w.servers())
		switch {
		case x.Project != "" && x.Project != v.Project: // nothing on it is ours
			return nil
		case a == nil && v.Status == attaching && x.Pending:
			return w.unreserve(ctx, id)
		case a == nil && x.Connected && most == allAttachments && v.attachedTo(w.instances()) != nil: // the instance has gone elsewhere
			return w.terminate(ctx, id)
		case a == nil:
			return nil
		case most == reservations || most == ownAttachments && a.Device != mountpoint:
			left = true
			return nil
		case w.n.PowerState != node.PowerOff:
			return fmt.Errorf("volume %s stays attached, because the machine may be running from it: unset disable_power_off, or switch the machine off", id)
		case a.Device == mountpoint:
			return w.detach(ctx, id, v, a)
		default:
			return w.deleteAttachment(ctx, id, a)
		}
	})
	if err = w.unlessGone(ctx, id, x.Project, err); err != nil {
		w.takeBack(err, func(ctx context.Context) { w.rollDetaching(ctx, id) })
		return err
	}
	if !left {
		delete(w.notes.Volumes, id)
	}
	return nil
}

// unlessGone returns a failure, unless the volume of that project no longer exists. A 404 may also mean a missing attachment or route,
// or a volume that Cinder hides from the account.
func (w *work) unlessGone(ctx context.Context, id, project string, failure error) error {
	if openstack.Status(failure) != http.StatusNotFound {
		return failure
	}
	_, err := w.get(ctx, id)
	if e, ok := errors.AsType[*openstack.Error](err); !ok || openstack.Status(err) != http.StatusNotFound || !strings.Contains(e.Message, "Volume "+id) {
		return failure
	}
	t, err := w.service.Session(ctx)
	ownVolume := project != "" && project == t.ProjectID
	seesIt := t.Has(openstack.RoleAdmin) || t.UserID == "" || ownVolume // without Keystone there is no user
	if err != nil || seesIt {
		return err
	}
	return fmt.Errorf("%w, which does not show that the volume is gone: user %s of [cinder] has the roles %s: wanted admin", failure, t.User, t.RoleList())
}

// detach ends an attachment that was made with os-attach.
func (w *work) detach(ctx context.Context, id string, v volume, a *attachment) error {
	if v.Status != detaching {
		if err := w.move(ctx, id, "os-begin_detaching"); err != nil {
			return err
		}
	}
	if err := w.terminate(ctx, id); err != nil {
		return err
	}
	return w.act(ctx, id, "os-detach", object{"attachment_id": a.ID}, nil)
}

// deleteAttachment ends Nova's attachment. Cinder closes its connection with the connector that Nova gave, which differs from ours.
func (w *work) deleteAttachment(ctx context.Context, id string, a *attachment) error {
	if w.notes.Volumes[id].Connected {
		if err := w.terminate(ctx, id); err != nil {
			return err
		}
	}
	err := w.write(ctx, openstack.Call{Method: http.MethodDelete, Path: "attachments/" + url.PathEscape(a.ID), Header: attachmentsAPI}, nil)
	if openstack.Status(err) == http.StatusNotFound { // Nova may have been faster
		return busyError{err}
	}
	return err
}

// terminate closes the volume's connections. Cinder also takes back its reservation.
func (w *work) terminate(ctx context.Context, id string) error {
	all := w.notes.Connectors
	if c := connectorOf(w.n, w.records.Connectors); len(all) == 0 && c.usable() { // the node was adopted with its attachments
		all = []connector{c}
	}
	for _, c := range all {
		if err := w.act(ctx, id, "os-terminate_connection", object{"connector": c}, nil); err != nil {
			return err
		}
	}
	return nil
}

// unreserve frees a volume that we have reserved but not attached.
func (w *work) unreserve(ctx context.Context, id string) error {
	if other, err := w.reservedByOther(ctx, id); other || err != nil {
		return err
	}
	err := w.terminate(ctx, id)
	if openstack.Status(err) != 0 { // a backend that could not open the connection may fail to close it, too
		return w.act(ctx, id, "os-unreserve", object{}, nil)
	}
	return err
}

// takeBack undoes unfinished work after a failure, unless the part is going to be repeated. The failure is what gets reported.
func (w *work) takeBack(failure error, undo func(context.Context)) {
	if w.flow.Err() != nil || errors.Is(failure, bmc.ErrPermit) || w.undoing {
		return
	}
	ctx, cancel := context.WithTimeout(w.flow, takeBackTime)
	defer cancel()
	w.undoing = true
	undo(ctx)
	w.undoing = false
}

func (w *work) unreserveAll(ctx context.Context) {
	for _, id := range w.notes.ids() {
		if x := w.notes.Volumes[id]; x.Pending {
			_ = w.release(ctx, id, reservations) // the committed note remains for the next flow
		}
	}
}

// rollDetaching returns a volume that could not be detached to status in-use.
func (w *work) rollDetaching(ctx context.Context, id string) {
	_ = w.settle(ctx, id, func(v volume) error { // the next undeploy goes on from either status
		if a := v.attachedTo(w.servers()); a != nil && a.Device == mountpoint && v.Status == detaching {
			return w.move(ctx, id, "os-roll_detaching")
		}
		return nil
	})
}
