// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"ferrite/client"
	"ferrite/deploy/configdrive"
	"ferrite/internal/byteshare"
	"ferrite/internal/cli/batch"
	"ferrite/internal/cli/cmdutil"
	"ferrite/node"
)

// ErrHasImage is no failure: a repeated command succeeds once its last failed node is installed.
var ErrHasImage = errors.New("active with this image already")

// deployTries is how often a node is read again because somebody else has changed it.
const deployTries = 3

// Start starts the deployment of a node. Of two commands with different images, one wins and the other leaves the node alone.
func Start(ctx context.Context, api *client.Client, name string, image Image, drive any) error {
	for range deployTries {
		if err := deployUnchanged(ctx, api, name, image, drive); client.Status(err) != http.StatusPreconditionFailed {
			return err
		}
	}
	return batch.NotSent(errors.New("somebody else keeps changing it, so it was not deployed"))
}

// deployUnchanged reads a node, sets its image and asks for "active". Each write fails if the node has changed since the request before.
func deployUnchanged(ctx context.Context, api *client.Client, name string, image Image, drive any) error {
	n, err := api.GetNode(ctx, name)
	if err != nil {
		return err
	}
	if cmdutil.LeavesDisks(n.DeployInterface) || n.DeployInterface == "ramdisk" {
		return batch.NotSent(fmt.Errorf("its deploy interface is %q, which writes nothing: wanted \"direct\": baremetal node set %s --deploy-interface direct", n.DeployInterface, name))
	}
	if n.ProvisionState == node.Active && n.InstanceInfo["image_source"] == image.url && n.InstanceInfo["image_os_hash_value"] == image.sum {
		return ErrHasImage
	}
	if err := deployable(n); err != nil {
		return batch.NotSent(err)
	}
	release, err := uploads.Take(ctx, "", driveSize(drive))
	if err != nil {
		return batch.NotSent(err)
	}
	defer release()
	packed, err := configdrive.Pack(drive, configdrive.Node{UUID: n.UUID, Name: n.Name})
	if err != nil {
		return err
	}
	ops := []client.Op{}
	for key, value := range map[string]string{
		"image_source": image.url, "image_os_hash_algo": image.algo, "image_os_hash_value": image.sum, "image_disk_format": image.format,
	} {
		ops = append(ops, client.Op{Op: "add", Path: "/instance_info/" + key, Value: value})
	}
	for _, key := range []string{"image_checksum", "ironic_ramdisk_deploy"} {
		if _, old := n.InstanceInfo[key]; old { // left from another instance, and would override this image
			ops = append(ops, client.Op{Op: "remove", Path: "/instance_info/" + key})
		}
	}
	if n, err = api.IfMatch(n.ETag).Patch(ctx, n.UUID, ops...); err != nil {
		return err
	}
	more := map[string]any{}
	if packed != "" {
		more["configdrive"] = packed
	}
	return api.IfMatch(n.ETag).SetProvisionWith(ctx, n.UUID, "active", more)
}

// deployable refuses a node before its image is changed: instance_info records what a machine runs, and what a rebuild installs.
func deployable(n *client.Node) error {
	switch {
	case n.ProvisionState != node.Available && n.ProvisionState != node.DeployFailed:
		return fmt.Errorf("it is %q and was left alone: wanted %q or %q", n.ProvisionState, node.Available, node.DeployFailed)
	case n.Maintenance:
		return errors.New("it is in maintenance and was left alone")
	}
	return nil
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
