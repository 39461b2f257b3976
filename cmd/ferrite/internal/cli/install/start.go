// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/deploy/configdrive"
	"ferrite/deploy/instance"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/byteshare"
)

// HasImage describes a node that needs no deployment. That is no failure: a repeated command succeeds once its last failed node is installed.
const HasImage = "active with this image already"

// deployTries is how often a request is sent while somebody else changes its node.
const deployTries = 3

// Order is what one command installs on its nodes.
type Order struct {
	instance.Request // with the image as it was found

	nodes map[string]*client.Node // as they were before the question, by the names that the user gave

	requestID string // of all requests of a rebuild, so that its image is read once; "" = each has its own
}

// ChangesNothing reports whether a rebuild keeps the image, the disk and the config drive.
func (o Order) ChangesNothing() bool {
	keepsDrive := o.Configdrive == nil && !o.MakesDrive()
	return o.KeepsImage() && o.RootDisk == "" && keepsDrive
}

// Start sends the order to one node. Shorten words its refusals.
func (o Order) Start(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	if o.DryRun && driveSize(o.Configdrive) > maxText { // it was checked when it was read, and is not worth a second upload
		o.Configdrive = map[string]any{"user_data": "#cloud-config\n"}
	}
	release, err := uploads.Take(ctx, "", driveSize(o.Configdrive))
	if err != nil {
		return nil, batch.NotSent(err)
	}
	defer release()

	q := o.Request
	q.Seen = o.seen(name)
	if n := o.nodes[name]; n != nil && o.needsPacking() {
		q.Configdrive, err = configdrive.Pack(q.Configdrive, configdrive.Node{UUID: n.UUID, Name: n.Name})
		if err != nil {
			return nil, err
		}
	}

	send := api.PartOf(o.requestID).Deploy
	if o.Rebuild {
		send = api.PartOf(o.requestID).Rebuild
	}
	for range deployTries {
		if started, err := send(ctx, name, deploymentOf(q)); client.Status(err) != http.StatusPreconditionFailed {
			return started, err
		}
	}
	return nil, errcode.Mark(errcode.Busy,
		batch.NotSent(errors.New("somebody else keeps changing it, so it was not deployed")))
}

func deploymentOf(q instance.Request) client.Deployment {
	d := client.Deployment{
		Image: q.Image, Checksum: q.Checksum, Format: q.Format, Installer: (*client.Installer)(q.Installer), RootDisk: q.RootDisk,
		SSHKeys: q.SSHKeys, UserData: q.UserData, OtherReader: q.OtherReader, Hostname: q.Hostname, Configdrive: q.Configdrive,
		IP: q.IP, Gateway: q.Gateway, DNS: q.DNS, MAC: q.MAC, Bond: q.Bond, BondMode: q.BondMode, VLAN: q.VLAN,
		Lessee: q.Lessee, DryRun: q.DryRun, Fresh: q.Fresh, SpareReserved: q.SpareReserved, Seen: (*map[string]time.Time)(&q.Seen),
	}
	if f := q.Found; f != nil {
		d.Found = &client.FoundImage{Name: f.Name, User: f.User, Content: client.ImageContent(f.Content)}
	}
	return d
}

var refusalOfPlan = regexp.MustCompile(`^Cannot (?:deploy|rebuild) \S+: (.*)\.$`)

// Shorten takes the verb and the node out of a refusal, because the command's results name both.
func Shorten(err error) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		if found := refusalOfPlan.FindStringSubmatch(refusal.Text); found != nil {
			return errcode.Mark(client.CodeOf(err), batch.NotSent(errors.New(found[1])))
		}
	}
	return err
}

// uploads bounds the config drives that are on their way. A conductor takes no more from one caller, and each is a copy in memory.
var uploads = byteshare.Pool{Share: 96 << 20}

// driveSize estimates the bytes of a packed drive. An image has two copies of the user data.
func driveSize(drive any) int64 {
	text, _ := drive.(string)
	parts, _ := drive.(map[string]any)
	user, _ := parts["user_data"].(string)
	return int64(len(text) + 2*len(user))
}
