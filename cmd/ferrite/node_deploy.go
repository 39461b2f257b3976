// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/deploy/configdrive"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

func newNodeDeploy(a *apiFlags) *cobra.Command {
	m := &many{steps: &steps{}, timeout: time.Hour, fanout: 256} // most of the time is spent waiting for machines
	var source, checksum, drive string
	c := &cobra.Command{
		Use: "deploy TARGETS... --image URL", Short: "Install nodes from an image",
		Long: `Install nodes from an image, many at once: write its name into their instance_info, ask for "active", and with --wait show
the steps and the results.

The image is raw or qcow2. The machines fetch it themselves, and check its sum. Without --checksum the sum is taken from a file beside
the image (IMAGE.sha256, SHA256SUMS, SHA512SUMS, IMAGE.SHA256SUM, CHECKSUM and others), or computed here, for which the image is read
once. With image_download_source local, and for file:///PATH of a file on the conductors, the machines get the image from the
conductors' cache.

The config drive is a file with user data ("#cloud-config", "#!", MIME multipart or Ignition); with a JSON object of meta_data,
user_data, network_data and vendor_data; or with an ISO 9660 or FAT image. It may be gzipped or in base64. User data that
cloud-init would ignore is refused.

Only nodes that are "available" or "deploy failed" are changed, so repeating the command retries the failed ones. A node that is
active with this image counts as done, whatever its config drive; "baremetal node rebuild" installs it again. Nodes in maintenance,
and those whose deploy interface writes nothing, are refused.`,
		Example: "  ferrite node deploy 'r07n[01-20]' --image http://images.example/debian.raw --wait\n" +
			"  ferrite node deploy r07n09 --image http://images.example/debian.qcow2 --checksum http://images.example/SHA256SUMS\n" +
			"  ferrite node deploy r07n09 --image http://images.example/debian.raw --config-drive user-data.yaml --wait",
		RunE: func(c *cobra.Command, args []string) error {
			names, err := targets(args)
			if err == nil && source == "" {
				err = usageError{errors.New("--image is missing: wanted the URL of an image that the machines reach")}
			}
			if err == nil {
				err = m.check()
			}
			if err != nil {
				return err
			}
			given, err := readDrive(c.ErrOrStderr(), drive)
			if err != nil {
				return usageError{err}
			}
			poll := time.Second
			if len(names) <= manyNodes { // short steps are seen, too
				poll = 200 * time.Millisecond
			}
			api, err := a.client(client.WithLook(m.saw), client.WithPoll(poll))
			if err != nil {
				return err
			}
			image, err := describeImage(c.Context(), c.ErrOrStderr(), source, checksum)
			if err != nil {
				return err
			}
			m.hint = func(failed []string) string {
				return fmt.Sprintf("mend what it says, then deploy '%s' again by the same command", hostrange.Fold(failed))
			}
			return m.run(c, "deploy", names, func(ctx context.Context, name string) (string, error) {
				if err := deployOne(ctx, api, name, image, given); errors.Is(err, errHasImage) {
					return err.Error(), nil
				} else if err != nil {
					return "", explain(err, a)
				}
				if !m.wait {
					return "accepted", nil
				}
				err := m.outage.await(ctx, func() (*client.Node, error) { return api.WaitProvision(ctx, name, node.Active) })
				return string(node.Active), err
			})
		},
	}
	f := c.Flags()
	f.StringVar(&source, "image", "", "URL of the image")
	f.StringVar(&checksum, "checksum", "", "its SHA-256 or SHA-512, or the URL of a file with sums")
	f.StringVar(&drive, "config-drive", "", "file with the config drive, or with user data")
	m.flags(c)
	return c
}

// notAsked is a failure before the request was sent, so the node's record does not explain it.
type notAsked struct{ error }

// errHasImage is no failure: a repeated command succeeds once its last failed node is installed.
var errHasImage = errors.New("active with this image already")

// deployTries is how often a node is read again because somebody else has changed it.
const deployTries = 3

// deployOne starts the deployment of a node. Of two commands with different images, one wins and the other leaves the node alone.
func deployOne(ctx context.Context, api *client.Client, name string, image diskImage, drive any) error {
	for range deployTries {
		if err := deployUnchanged(ctx, api, name, image, drive); client.Status(err) != http.StatusPreconditionFailed {
			return err
		}
	}
	return notAsked{errors.New("somebody else keeps changing it, so it was not deployed")}
}

// deployUnchanged reads a node, sets its image and asks for "active". Each write fails if the node has changed since the request before.
func deployUnchanged(ctx context.Context, api *client.Client, name string, image diskImage, drive any) error {
	n, err := api.GetNode(ctx, name)
	if err != nil {
		return err
	}
	if n.DeployInterface == "fake" || n.DeployInterface == "ramdisk" {
		return notAsked{fmt.Errorf("its deploy interface is %q, which writes nothing: wanted \"direct\": baremetal node set %s --deploy-interface direct", n.DeployInterface, name)}
	}
	if n.ProvisionState == node.Active && n.InstanceInfo["image_source"] == image.url && n.InstanceInfo["image_os_hash_value"] == image.sum {
		return errHasImage
	}
	if err := deployable(n); err != nil {
		return notAsked{err}
	}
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
