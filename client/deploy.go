// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// Image is a disk image with a name for the whole site.
type Image struct {
	Name     string `json:"name"`
	URL      string `json:"url"`
	Checksum string `json:"checksum"` // SHA-256 or SHA-512, hexadecimal; optional for file:// and oci://
	Format   string `json:"format"`   // "raw" or "qcow2"; "" = the conductors find it
	User     string `json:"user"`     // the account that gets the SSH keys; "" = not known
}

// ImageList is the named images, sorted by name.
type ImageList struct {
	Conductor string        `json:"conductor"` // the one that has answered
	Images    []ListedImage `json:"images"`
}

// ListedImage is an image with its state in one conductor's cache.
type ListedImage struct {
	Image
	Cache string `json:"cache"` // "cached", "fetching", "absent", or "off" if the conductor serves no images
}

// Images lists the named images.
func (c *Client) Images(ctx context.Context) (*ImageList, error) {
	out := new(ImageList)
	if err := c.call(ctx, http.MethodGet, "/v1/x/images", nil, out); err != nil {
		return nil, err
	}
	return out, nil
}

// AddImage gives an image a name. Without replace, another image with that name gives status 409.
func (c *Client) AddImage(ctx context.Context, image Image, replace bool) error {
	return c.call(ctx, http.MethodPost, "/v1/x/images?replace="+strconv.FormatBool(replace), image, nil)
}

// DeleteImage deletes the name of an image. Nodes that were installed from it stay as they are.
func (c *Client) DeleteImage(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodDelete, "/v1/x/images/"+url.PathEscape(name), nil, nil)
}

// Deployment is what Deploy installs. Only Image, or else Installer, is required. Any of SSHKeys, UserData, Hostname, IP, Bond and VLAN makes a config drive, which also
// gets the node's network_data.
type Deployment struct {
	Image    string `json:"image"`              // a name or a URL
	Checksum string `json:"checksum,omitempty"` // with a URL: hexadecimal, or the URL of a file of sums
	Format   string `json:"format,omitempty"`   // with a URL
	SSHKeys  string `json:"ssh_keys,omitempty"` // as in authorized_keys
	UserData string `json:"user_data,omitempty"`
	Hostname string `json:"hostname,omitempty"`  // may contain {name}; "" = the node's name
	RootDisk string `json:"root_disk,omitempty"` // serial number, WWN, path, name or model of one disk of the inventory; "smallest"; "largest"
	IP       string `json:"ip,omitempty"`        // like 192.0.2.7/24; it is stored in instance_info, and ends with the instance
	Gateway  string `json:"gateway,omitempty"`
	DNS      string `json:"dns,omitempty"`
	MAC      string `json:"mac,omitempty"` // of the port that gets IP, if there are several
	DryRun   bool   `json:"dry_run,omitempty"`

	Lessee string `json:"lessee,omitempty"` // the project that leases the node until the instance ends; Rebuild takes none

	OtherReader bool `json:"other_reader,omitempty"` // UserData is not for cloud-init, Ignition or Talos, and is passed on unchecked

	Configdrive any `json:"configdrive,omitempty"` // the whole drive, as in a provision request: a URL, a packed image or an object

	// Fresh makes Rebuild keep neither the instance's config drive nor its network.
	Fresh bool `json:"fresh,omitempty"`

	Installer *Installer `json:"installer,omitempty"` // replaces Image; Hostname and IP then fill its placeholders

	// These carry IP, or else the node's own address, or else DHCP. They end with the instance.
	Bond     string `json:"bond,omitempty"`      // MAC addresses or inspected names of network cards, a port group, or "all" for all ports
	BondMode string `json:"bond_mode,omitempty"` // like 802.3ad; "" = that of the port group, or active-backup
	VLAN     int    `json:"vlan,omitempty"`      // 0 = that of the node, if it has one

	Found *FoundImage `json:"found,omitempty"` // with a URL

	SpareReserved bool `json:"spare_reserved,omitempty"` // a node with an instance_uuid refuses the deployment

	// Seen has, by UUID, the provision_updated_at of the machines in use that may be overwritten; nil = any may be.
	Seen *map[string]time.Time `json:"seen,omitempty"`
}

// FoundImage is what the sender of a deployment knows about the image at its URL.
type FoundImage struct {
	Name    string       `json:"name,omitempty"` // under which Images has listed it
	User    string       `json:"user,omitempty"`
	Content ImageContent `json:"content,omitzero"`
}

// ImageContent is what the first bytes of an image say about it.
type ImageContent struct {
	Seen   bool   `json:"seen"`   // they were read
	Format string `json:"format"` // "raw" or "qcow2"; "" = another, or it is compressed
	Size   int64  `json:"size"`   // of the disk inside, in bytes; 0 = not known
	Used   int64  `json:"used"`   // where its last partition ends, in bytes; 0 = not known
	Bare   string `json:"bare"`   // what it is, if it has no partition table
}

// Installer is a system's own setup program, which boots once and may erase all disks. It needs Kernel and Initrd, or ISO.
type Installer struct {
	Kernel     string `json:"kernel,omitempty"` // an http, https or file URL, like the next two
	Initrd     string `json:"initrd,omitempty"`
	ISO        string `json:"iso,omitempty"`
	Arguments  string `json:"kernel_arguments,omitempty"` // with Kernel; they name the answer file as __FERRITE_ANSWER_URL__
	AnswerFile []byte `json:"answer_file,omitempty"`      // up to 128 KiB; it fetches __FERRITE_DONE_URL__ at its end
	AnswerName string `json:"answer_name,omitempty"`      // with ISO: the name by which the installer finds the file, like ks.cfg
	Timeout    int    `json:"timeout,omitempty"`          // seconds; 0 = the setting deploy.installer_timeout

	UntilPowerOff      bool `json:"until_power_off,omitempty"`      // a power-off completes the installation too
	Reinstall          bool `json:"reinstall,omitempty"`            // it may follow an installer that has failed
	RiskProtectedDisks bool `json:"risk_protected_disks,omitempty"` // it may run although the node has skip_block_devices
}

// Deployed describes a deployment that has begun.
type Deployed struct {
	Unchanged bool     `json:"unchanged"` // the node is active with this image already, and nothing was done
	Hostname  string   `json:"hostname"`
	RootDisk  string   `json:"root_disk"` // for display; "" = not known
	Addresses []string `json:"addresses"`
	Connect   string   `json:"connect"` // an ssh command; "" = no address is known
	Warnings  []string `json:"warnings"`

	ImageUnread bool `json:"image_unread,omitempty"` // of a dry run: the image's web server has not given it to the conductor
}

// Deploy begins to install a node that is available or whose deployment has failed. WaitProvision waits for the end. Status 412 says that
// somebody else has changed the node meanwhile, and that nothing was begun.
func (c *Client) Deploy(ctx context.Context, ident string, d Deployment) (*Deployed, error) {
	return c.keyed(ctx).install(ctx, extensionPath(ident, "deploy"), d)
}

// Rebuild begins to overwrite the root disk of an instance, and keeps its other disks. It takes no Installer.
func (c *Client) Rebuild(ctx context.Context, ident string, d Deployment) (*Deployed, error) {
	return c.keyed(ctx).install(ctx, extensionPath(ident, "rebuild"), d)
}

// CheckDeployment is a dry run of Deploy for the time when the node is free. replaces is "", or the UUID of another node
// whose address will be free by then.
func (c *Client) CheckDeployment(ctx context.Context, ident, replaces string, d Deployment) (*Deployed, error) {
	return c.install(ctx, extensionPath(ident, "check/deploy")+"?replaces="+url.QueryEscape(replaces), d)
}

func (c *Client) install(ctx context.Context, path string, d Deployment) (*Deployed, error) {
	out := new(Deployed)
	if err := c.call(ctx, http.MethodPost, path, d, out); err != nil {
		return nil, err
	}
	return out, nil
}
