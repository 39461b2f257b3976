// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"ferrite/deploy/configdrive"
	"ferrite/internal/diskimage"
	"ferrite/node"
)

// Request is a deployment as a user asks for it. Only Image, or else Installer, is required, and a rebuild needs neither.
type Request struct {
	Image    string `json:"image"`              // a name in the catalog, or a URL
	Checksum string `json:"checksum,omitempty"` // with a URL
	Format   string `json:"format,omitempty"`   // with a URL
	SSHKeys  string `json:"ssh_keys,omitempty"` // as in authorized_keys
	UserData string `json:"user_data,omitempty"`
	Hostname string `json:"hostname,omitempty"`  // may contain {name}; "" = the node's name
	RootDisk string `json:"root_disk,omitempty"` // see rootdevice.Pick
	IP       string `json:"ip,omitempty"`        // of this instance; the node keeps its own network_data
	Gateway  string `json:"gateway,omitempty"`
	DNS      string `json:"dns,omitempty"`
	MAC      string `json:"mac,omitempty"` // of the port that gets IP
	DryRun   bool   `json:"dry_run,omitempty"`

	Lessee string `json:"lessee,omitempty"` // the project that leases the node until the instance ends

	// Like IP, these hold for this instance.
	Bond     string `json:"bond,omitempty"` // see hostaddr.Cards.Parse
	BondMode string `json:"bond_mode,omitempty"`
	VLAN     int    `json:"vlan,omitempty"`

	OtherReader bool `json:"other_reader,omitempty"` // UserData is not for cloud-init, Ignition or Talos, and is passed on unchecked
	AssumeDrive bool `json:"assume_drive,omitempty"` // for a plan: the root disk needs room for a config drive that this request leaves out

	Installer *Installer `json:"installer,omitempty"` // replaces Image

	Found *Found `json:"found,omitempty"` // with a URL

	Configdrive any `json:"configdrive,omitempty"` // the user's own, as in a provision request

	Fresh bool `json:"fresh,omitempty"` // a rebuild keeps neither the instance's config drive nor its network

	SpareReserved bool `json:"spare_reserved,omitempty"` // a node with an instance_uuid refuses the deployment
	SkipInstalled bool `json:"skip_installed,omitempty"` // in a job, a node that has the image already counts as done
	Seen          Seen `json:"seen,omitzero"`

	Rebuild  bool `json:"-"` // the node keeps its instance and its other disks; the route or the job says so
	Abridged bool `json:"-"` // it is for a plan, to which clients send no keys, user data, network or answers

	Replaces string `json:"-"` // in a check: the UUID of a node whose instance will have ended, so that its address is free
}

// Found is what the sender of a request has found out about the image at its URL.
type Found struct {
	Name    string            `json:"name,omitempty"` // under which the catalog had it
	User    string            `json:"user,omitempty"`
	Content diskimage.Content `json:"content,omitzero"`
}

// Pinned returns the request for an image as it is now, whatever becomes of its name.
func (q Request) Pinned(image Image, content diskimage.Content) Request {
	q.Image, q.Checksum, q.Format, q.Found = image.URL, image.Checksum, image.Format, &Found{image.Name, image.User, content}
	return q
}

// nodeName stands for the node's name in a host name.
const nodeName = "{name}"

// MakesDrive reports whether the request has something for a config drive.
func (q Request) MakesDrive() bool {
	return cmp.Or(q.SSHKeys, q.UserData, q.Hostname) != "" || q.SetsNetwork()
}

// KeepsImage reports whether the request writes the node's present image again.
func (q Request) KeepsImage() bool { return q.Rebuild && q.Image == "" }

// Verb returns the target of the provision request.
func (q Request) Verb() string {
	if q.Rebuild {
		return node.VerbRebuild
	}
	return node.TargetActive
}

// Check refuses what would be wrong for any node. several says that the request may go to more than one.
func (q Request) Check(several bool) error {
	switch {
	case q.Rebuild && q.Installer != nil:
		return errors.New("a rebuild writes an image: leave installer out")
	case q.Rebuild && q.Lessee != "":
		return errors.New("a rebuild keeps the lessee of its instance: leave lessee out, or undeploy the node first")
	case !isProject(q.Lessee):
		return fmt.Errorf("the lessee is %.80q: wanted a project in up to %d bytes of printable text, without blanks around it", q.Lessee, node.MaxProjectBytes)
	case q.Fresh && !q.Rebuild:
		return errors.New("fresh is for a rebuild: leave it out")
	case q.KeepsImage() && cmp.Or(q.Checksum, q.Format) != "":
		return errors.New("checksum and format describe the URL of a new image: add that, or leave them out")
	case q.Configdrive != nil && (q.MakesDrive() || q.Installer != nil):
		return errors.New("configdrive is the whole drive: leave keys, user data, host name, network and installer out")
	case q.Image == "" && q.Installer == nil && !q.Rebuild:
		return errors.New("the image is missing: wanted its name or URL")
	case IsImageName(q.Image) && cmp.Or(q.Checksum, q.Format) != "":
		return errors.New("a named image has its own checksum and format: leave them out")
	case several && q.Hostname != "" && !strings.Contains(q.Hostname, nodeName):
		return errors.New("one host name cannot serve several nodes: use " + nodeName + ", like " + nodeName + ".example.org")
	}
	if err := q.checkNetwork(several); err != nil {
		return err
	}
	if _, _, err := q.drive("node"); err != nil || q.Installer == nil {
		return err
	}
	return q.checkInstaller()
}

// Source returns the request's image, which is empty if it names none. named looks in the catalog.
func (q Request) Source(named func(name string) (Image, error)) (Image, error) {
	if q.Installer != nil || q.KeepsImage() {
		return Image{}, nil
	}
	if IsImageName(q.Image) {
		return named(q.Image)
	}
	image := Image{URL: q.Image, Checksum: strings.TrimSpace(q.Checksum), Format: q.Format}
	if q.Found == nil || q.Found.Name == "" {
		return image, image.check()
	}
	image.Name, image.User = q.Found.Name, q.Found.User
	return image, image.CheckNamed()
}

var (
	hostLabels  = regexp.MustCompile(`^([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.)+$`)
	notInLabels = strings.NewReplacer("_", "-", "~", "-") // but in the names of nodes
)

func (q Request) hostname(name string) string {
	return strings.ReplaceAll(cmp.Or(q.Hostname, nodeName), nodeName, notInLabels.Replace(name))
}

func checkHostname(host string) error {
	if len(host) > 253 || !hostLabels.MatchString(host+".") {
		return fmt.Errorf("the host name is %.80q: wanted letters, digits and hyphens, at most 63 between two dots", host)
	}
	return nil
}

// drive returns the parts of a node's config drive, except its network.
func (q Request) drive(name string) (drive map[string]any, warnings []string, err error) {
	host := q.hostname(name)
	if err := checkHostname(host); err != nil {
		return nil, nil, err
	}
	meta := map[string]any{"hostname": host}
	drive = map[string]any{"meta_data": meta}
	if q.SSHKeys != "" {
		keys, err := ParseKeys(q.SSHKeys)
		if err != nil {
			return nil, nil, fmt.Errorf("SSH keys: %w", err)
		}
		if warnings, err = q.checkLogin(keys); err != nil {
			return nil, nil, err
		}
		named := map[string]any{}
		for i, key := range keys {
			named[fmt.Sprint("key", i)] = key
		}
		meta["public_keys"] = named
	}
	if q.UserData == "" {
		return drive, warnings, nil
	}
	if drive["user_data"] = q.UserData; q.OtherReader {
		return drive, warnings, nil
	}
	more, err := configdrive.CheckUserData(q.UserData)
	if err != nil {
		return nil, nil, fmt.Errorf("user data: %w", err)
	}
	return drive, append(warnings, more...), nil
}

func isProject(text string) bool {
	printable := !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
	return printable && len(text) <= node.MaxProjectBytes && text == strings.TrimSpace(text)
}
