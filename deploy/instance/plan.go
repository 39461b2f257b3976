// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"ferrite/internal/diskimage"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
)

// Machine is what a plan knows of a node.
type Machine struct {
	*node.Node
	WritesDisks bool  // its deploy interface does
	FromMemory  bool  // its deploy interface boots the kernel and the ramdisk of instance_info instead
	OwnSteps    bool  // its deploy interface leaves the image to other steps than write_image, so it need not be a disk
	Disks       []any // of its inventory; nil = not known

	DisksArePresent bool // they are from the running agent instead

	// Root foresees the disk of a node's image from the conductor's record, and whether it has the last image. The disk is
	// nil if that is not certain. Without the function, the agent's own rule is applied to Disks.
	Root func(*node.Node) (disk map[string]any, recorded bool)

	Image diskimage.Content // as far as anybody has read it
	Steps []node.StepSpec   // of the deployment, if they are known

	// Only a request that sets the network needs these.
	Ports  []*inventory.Port
	Groups []*inventory.Portgroup
	NICs   []any                   // the interfaces of its inventory; nil = not known
	Holder func(netip.Addr) string // names another node with this address; "" = there is none
}

// Op is an operation of a JSON patch.
type Op struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// Outcome is what the user learns about a deployment.
type Outcome struct {
	Unchanged bool     `json:"unchanged"` // the node is active from this request already
	Hostname  string   `json:"hostname"`  // "" = the image decides
	RootDisk  string   `json:"root_disk"` // for display; "" = not known
	Addresses []string `json:"addresses"`
	Connect   string   `json:"connect"` // an ssh command; "" = no address is known
	Warnings  []string `json:"warnings"`
}

// Answer is the API's answer to a request.
type Answer struct {
	Outcome
	Image diskimage.Content `json:"image"` // as the plan knows it

	ImageUnread bool `json:"image_unread,omitempty"` // of a dry run: the image's web server has not given it to the conductor
}

// Plan is a deployment of one node. It holds only for the version of the node that it was made from.
type Plan struct {
	Answer
	Patch []Op
	Drive any // nil = none

	Installer *node.Installer // for the provision request; nil = it writes an image
}

// Plan applies a checked request to a machine.
func (q Request) Plan(image Image, m Machine) (p Plan, err error) {
	if err := q.checkRepeat(image, m); err != nil {
		return p, err
	}
	if q.Installer != nil {
		return q.planInstaller(m)
	}
	p.Addresses, p.Warnings, p.Image = []string{}, []string{}, m.Image
	name := cmp.Or(m.Name, m.UUID)
	switch { // instance_info records what a machine runs and what a rebuild installs, so these come before any change
	case !m.WritesDisks && !m.FromMemory:
		return p, fmt.Errorf(`its deploy interface is %q, which writes nothing: run "ferrite node set %s deploy_interface=direct"`, m.Interfaces["deploy"], name)
	case !q.Rebuild && m.ProvisionState == node.Active && image.isIn(m.InstanceInfo):
		p.Unchanged = true
		if q.mayDiffer(m) {
			p.Warnings = append(p.Warnings, "an active node keeps the keys, address and disk that it was deployed with")
		}
		p.connect(image.User, m.network())
		return p, nil
	}
	if err := q.Admit(m.Node); err != nil {
		return p, err
	}
	if q.Fresh {
		m.Node = p.dropFirstBoot(m.Node)
	}
	if q.Configdrive != nil {
		p.Drive = q.Configdrive
		m.Node = m.WithDrive(q.Configdrive)
	}
	if q.Rebuild && q.RootDisk == "" { // the checks of its provision request hold the image against the recorded one
		m.Disks, m.Root = nil, nil
	}

	image, unseen := image.observed(m.Image)
	if q.KeepsImage() {
		image.User = node.Text(m.InstanceInfo["image_user"])
	} else {
		p.setImage(image, m.InstanceInfo)
	}
	if m.FromMemory {
		p.Warnings = append(p.Warnings, fmt.Sprintf(`the image is not used and no disk is written: deploy interface %q boots the kernel and ramdisk, or the boot_iso, `+
			`of instance_info; "ferrite node provision deploy" does that without an image`, m.Interfaces["deploy"]))
	} else {
		if !m.OwnSteps {
			p.Warnings = append(p.Warnings, unseen...)
			p.ImageUnread = q.DryRun && isWeb(image.URL) && !m.Image.Seen
		}
		if err := p.chooseDisk(q, m); err != nil {
			return p, err
		}
	}
	network, err := p.setNetwork(q, m)
	if err != nil {
		return p, err
	}
	p.connect(image.User, network)
	keepsDrive := !q.MakesDrive() && m.InstanceInfo["configdrive"] != nil
	if cmp.Or(q.SSHKeys, q.UserData) == "" && !keepsDrive && m.WritesDisks {
		p.Warnings = append(p.Warnings, "without an SSH key or user data, a stock cloud image has no login")
	}
	if q.MakesDrive() {
		err = p.makeDrive(q, name, network)
	} else if link := linkOf(network); link != "" && !keepsDrive {
		p.Warnings = append(p.Warnings, fmt.Sprintf("without a config drive the machine does not learn of its network (%s): add an SSH key, user data or a host name", link))
	} else if p.Connect != "" {
		p.Warnings = append(p.Warnings, "the address is not written to a config drive, so it holds only with a DHCP reservation or your own network_data")
	}
	return p, err
}

// dropFirstBoot removes the config drive and the network of an instance, and returns its node without them.
func (p *Plan) dropFirstBoot(n *node.Node) *node.Node {
	n = n.Clone()
	for _, key := range []string{"configdrive", hostaddr.InstanceKey} {
		if _, had := n.InstanceInfo[key]; had {
			p.Patch = append(p.Patch, Op{"remove", "/instance_info/" + key, nil})
			n.InstanceInfo = node.Without(n.InstanceInfo, key)
		}
	}
	return n
}

// setNetwork returns the network_data of the instance, and records it if the request sets it.
func (p *Plan) setNetwork(q Request, m Machine) (map[string]any, error) {
	if !q.SetsNetwork() {
		return m.network(), nil
	}
	network, warnings, err := q.network(m)
	if err == nil {
		p.Warnings = append(p.Warnings, warnings...)
		p.Patch = append(p.Patch, Op{"add", "/instance_info/" + hostaddr.InstanceKey, network})
	}
	return network, err
}

func (p *Plan) setImage(image Image, old map[string]any) {
	info := image.info()
	for _, key := range slices.Sorted(maps.Keys(info)) {
		if _, had := old[key]; info[key] != "" {
			p.Patch = append(p.Patch, Op{"add", "/instance_info/" + key, info[key]})
		} else if had {
			p.Patch = append(p.Patch, Op{"remove", "/instance_info/" + key, nil})
		}
	}
}

func (p *Plan) makeDrive(q Request, name string, network map[string]any) error {
	drive, warnings, err := q.drive(name)
	if err != nil {
		return err
	}
	if len(network) > 0 {
		drive["network_data"] = hostaddr.ForReaders(network)
	}
	p.Drive, p.Hostname, p.Warnings = drive, q.hostname(name), append(p.Warnings, warnings...)
	return nil
}

// linkOf describes the bond and the VLAN of network_data; "" = it has neither, or is a user's own document.
func linkOf(network map[string]any) string {
	c, _, _ := hostaddr.Read(network)
	return c.Describe()
}

func (o *Outcome) connect(user string, network map[string]any) {
	for _, a := range hostaddr.Addresses(network) {
		o.Addresses = append(o.Addresses, a.IP.Addr().String())
	}
	if len(o.Addresses) > 0 {
		o.Connect = "ssh " + strings.TrimPrefix(user+"@", "@") + o.Addresses[0]
	}
}
