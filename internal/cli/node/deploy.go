// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/deploy/configdrive"
	"ferrite/internal/cli/batch"
	"ferrite/internal/cli/cmdutil"
	"ferrite/internal/cli/install"
	"ferrite/internal/cli/ui"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

func newDeploy(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}, Timeout: time.Hour, Fanout: 256} // most of the time is spent waiting for machines
	var source, checksum, drive string
	c := &cobra.Command{
		Use: "deploy TARGETS... --image URL", Short: "Install nodes from an image",
		Long: `Install nodes from an image, many at once: write its name into their instance_info, ask for "active", and with --wait show
the steps and the results.

The image is raw or qcow2. The machines fetch it themselves, and check its sum. Without --checksum the sum is taken from a file beside
the image (IMAGE.sha256, SHA256SUMS, SHA512SUMS, IMAGE.SHA256SUM, CHECKSUM and others), or computed here, for which the image is read
once. The machines get it from the conductors' cache with image_download_source local, for file:///PATH of a file on the conductors,
for oci://REGISTRY/NAME:TAG, and if it is compressed with gzip, xz, zstd or bzip2.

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
			names, err := batch.Targets(args)
			if err == nil && source == "" {
				err = cmdutil.Usagef("--image is missing: wanted the URL of an image that the machines reach")
			}
			if err == nil {
				err = m.Check()
			}
			if err != nil {
				return err
			}
			given, err := readDrive(c.ErrOrStderr(), drive)
			if err != nil {
				return cmdutil.Usage(err)
			}
			poll := time.Second
			if len(names) <= batch.ManyNodes { // short steps are seen, too
				poll = 200 * time.Millisecond
			}
			api, err := a.Client(client.WithLook(m.Observe), client.WithPoll(poll))
			if err != nil {
				return err
			}
			image, err := install.Describe(c.Context(), c.ErrOrStderr(), source, checksum)
			if err != nil {
				return err
			}
			m.Hint = func(failed []string) string {
				return fmt.Sprintf("mend what it says, then deploy '%s' again by the same command", hostrange.Fold(failed))
			}
			return m.Run(c, "deploy", names, func(ctx context.Context, name string) (string, error) {
				if err := install.Start(ctx, api, name, image, given); errors.Is(err, install.ErrHasImage) {
					return err.Error(), nil
				} else if err != nil {
					return "", cmdutil.Explain(err, a)
				}
				return m.Await(ctx, string(node.Active), func() (*client.Node, error) { return api.WaitProvision(ctx, name, node.Active) })
			})
		},
	}
	f := c.Flags()
	f.StringVar(&source, "image", "", "URL of the image")
	f.StringVar(&checksum, "checksum", "", "its SHA-256 or SHA-512, or the URL of a file with sums")
	f.StringVar(&drive, "config-drive", "", "file with the config drive, or with user data")
	m.BindWait(c)
	return c
}

// maxDriveFile allows for the largest config drive in base64.
const maxDriveFile = 2 * configdrive.Largest

// readDrive reads the file of --config-drive; "" = none.
func readDrive(errOut io.Writer, file string) (any, error) {
	if file == "" {
		return nil, nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("--config-drive: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxDriveFile+1))
	if err != nil {
		return nil, fmt.Errorf("--config-drive: %w", err)
	} else if len(data) > maxDriveFile {
		return nil, fmt.Errorf("--config-drive %s: a config drive may have %d MiB; is this the disk image?", file, configdrive.Largest>>20)
	}
	drive, warnings, err := configdrive.FromFile(data)
	if err != nil {
		return nil, fmt.Errorf("--config-drive %s: %s", file, strings.TrimPrefix(err.Error(), "config drive: "))
	}
	for _, warning := range warnings {
		ui.Warn(errOut, "--config-drive "+file+": "+warning)
	}
	return drive, nil
}
