// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/google/uuid"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/deploy/configdrive"
	"ferrite/deploy/instance"
	"ferrite/internal/diskimage"
	"ferrite/internal/text/textfile"
	"ferrite/node/inventory/hostaddr"
)

const (
	maxDriveFile = 2 * configdrive.Largest // allows for the largest config drive in base64
	maxText      = 256 << 10               // of keys or user data, which travel in an ordinary request
)

// Options are the flags that describe a deployment.
type Options struct {
	request             instance.Request
	keyFiles            []string
	userFile, driveFile string
	installer           installerOptions
}

// Bind adds the flags of a deployment.
func (o *Options) Bind(f *pflag.FlagSet) {
	o.bindSystem(f)
	f.BoolVar(&o.request.DryRun, "dry-run", false, "show each node's root disk, host name and address, and change nothing")
	f.StringVar(&o.request.Lessee, "lessee", "", "`project` that may see and switch the node until the instance ends")
	o.installer.bind(f)
}

// BindRebuild adds the flags of a rebuild, which runs no installer.
func (o *Options) BindRebuild(f *pflag.FlagSet) {
	o.request.Rebuild = true
	o.bindSystem(f)
}

// Reinstalls reports whether an image shall also go to nodes that have an instance.
func (o *Options) Reinstalls() bool { return o.installer.asked.Reinstall && o.request.Image != "" }

// bindSystem adds the flags of the image, its disk and its config drive.
func (o *Options) bindSystem(f *pflag.FlagSet) {
	q := &o.request
	f.StringVar(&q.Image, "image", "", `name of an image (see "ferrite image"), or its URL`)
	f.StringVar(&q.Checksum, "checksum", "", "with a URL: its SHA-256 or SHA-512, or the URL of a file with sums")
	f.StringVar(&q.Format, "format", "", "with a URL that only the machines reach: raw or qcow2")
	f.StringVar(&q.RootDisk, "root-disk", "", "disk to overwrite: its serial number, WWN, path, name or model, or smallest or largest")
	f.StringArrayVar(&o.keyFiles, "ssh-key", nil, "`file` with public SSH keys; may be repeated")
	f.StringVar(&o.userFile, "user-data", "", "`file` for cloud-init, Ignition or Talos")
	cmdutil.Allow(f, &q.OtherReader, cmdutil.Risk{
		Word: "other-reader", Usage: "another program reads --user-data or --config-drive, so do not refuse its content",
	})
	f.StringVar(&q.Hostname, "hostname", "", "host name, like {name}.example.org (default: the node's name)")
	f.StringVar(&q.IP, "ip", "", "static address of one instance, like 192.0.2.7/24 (default: the node's own)")
	f.StringVar(&q.Gateway, "gateway", "", "with --ip: the default gateway")
	f.StringVar(&q.DNS, "dns", "", "with --ip: name servers, separated by commas")
	f.StringVar(&q.MAC, "mac", "", "with --ip or --vlan: the port that gets it, if the node has several")
	f.StringVar(&q.Bond, "bond", "", "network `cards` to bond: inspected names like eno1,eno2, MAC addresses, a port group, or all")
	f.StringVar(&q.BondMode, "bond-mode", "", "`mode` of the bond, like 802.3ad (default: that of the port group, or active-backup)")
	f.Func("vlan", "`number` of the VLAN with which the machine tags its traffic, on the bond or on one port", func(text string) (err error) {
		q.VLAN, err = hostaddr.ParseVLAN(cmp.Or(text, "0")) // an empty one is often an unset shell variable
		return err
	})
	f.StringVar(&o.driveFile, "config-drive", "", "`file` with a config drive of your own, or with user data")
}

// Order reads the files and finds the image. several says that it is for more than one node.
func (o *Options) Order(ctx context.Context, api *client.Client, log io.Writer, several bool) (order Order, err error) {
	order.Request = o.request
	if order.Rebuild {
		order.requestID = "req-" + uuid.NewString()
	}
	if order.KeepsImage() && cmp.Or(o.request.Checksum, o.request.Format) != "" {
		return order, cmdutil.Usagef("--checksum and --format describe the URL of --image: add that, or leave them out")
	}
	order.Installer, err = o.installer.read()
	if err != nil {
		return order, cmdutil.Usage(err)
	}
	if o.request.Image == "" && order.Installer == nil && !order.KeepsImage() {
		return order, cmdutil.Usagef(`--image is missing: wanted a URL, or a name from "ferrite image list"`)
	}
	if err := o.readFiles(&order, log); err != nil {
		return order, cmdutil.Usage(err)
	}
	q := order.Request
	if order.Configdrive != nil && q.Installer != nil {
		return order, cmdutil.Usagef("an installer gets no config drive: leave --config-drive out, and use --answer-file")
	}
	if order.Configdrive != nil && q.MakesDrive() {
		return order, cmdutil.Usagef("--config-drive is the whole drive: with --ssh-key, --hostname, --ip, --bond or --vlan, use --user-data instead")
	}
	if err := q.Check(several); err != nil {
		return order, cmdutil.Usage(err)
	}
	if q.Installer != nil || order.KeepsImage() {
		return order, nil
	}

	var image Image
	var content diskimage.Content
	if instance.IsImageName(q.Image) {
		image, err = named(ctx, api, q.Image)
	} else {
		image, content, err = Describe(ctx, log, Image{URL: q.Image, Checksum: q.Checksum, Format: q.Format})
	}
	order.Request = q.Pinned(instance.Image(image), content)
	return order, err
}

func named(ctx context.Context, api *client.Client, name string) (Image, error) {
	list, err := api.Images(ctx)
	if err != nil {
		return Image{}, err
	}
	for _, listed := range list.Images {
		if listed.Name == name {
			return listed.Image, nil
		}
	}
	return Image{}, cmdutil.Usagef("--image: %w, or give a URL", instance.UnknownImage(name))
}

func (o *Options) readFiles(order *Order, log io.Writer) error {
	for _, file := range o.keyFiles {
		if err := readFile("--ssh-key", file, maxText, order.addKeys); err != nil {
			return err
		}
	}
	if o.userFile != "" {
		if err := readFile("--user-data", o.userFile, maxDriveFile, order.setUserData); err != nil {
			return err
		}
	}
	if o.driveFile == "" {
		return nil
	}
	read := configdrive.FromFile
	if order.OtherReader {
		read = configdrive.FromFileForOtherReader
	}
	return readFile("--config-drive", o.driveFile, maxDriveFile, func(data []byte) (err error) {
		var warnings []string
		order.Configdrive, warnings, err = read(data)
		for _, warning := range warnings {
			ui.Warn(log, "--config-drive "+o.driveFile+": "+warning)
		}
		return err
	})
}

// addKeys checks the keys here, so that a private key never leaves this machine.
func (o *Order) addKeys(data []byte) error {
	keys, err := instance.ParseKeys(string(textfile.Decode(data)))
	o.SSHKeys += strings.Join(keys, "\n") + "\n"
	return err
}

func (o *Order) setUserData(data []byte) (err error) {
	o.UserData, err = configdrive.UserDataFromFile(data)
	if len(o.UserData) > maxText {
		return fmt.Errorf("it has more than %d KiB: give it with --config-drive", maxText>>10)
	}
	if err == nil && !o.OtherReader {
		_, err = configdrive.CheckUserData(o.UserData)
	}
	return err
}

// readFile passes the content of a flag's file to use.
func readFile(flag, file string, most int, use func([]byte) error) error {
	if strings.Contains(file, "\n") || strings.Contains(file, " AAAA") { // it may be secret
		return fmt.Errorf("%s: wanted the name of a file, not its content", flag)
	}
	f, err := os.Open(file)
	if err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, int64(most)+1))
	if err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	} else if len(data) > most {
		return fmt.Errorf("%s %s: the file has more than %s; is this the disk image?", flag, file, humanize.IBytes(uint64(most)))
	}
	if err := use(data); err != nil {
		return fmt.Errorf("%s %s: %s", flag, file, strings.TrimPrefix(err.Error(), "config drive: "))
	}
	return nil
}
