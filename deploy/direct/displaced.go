// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/node"
)

// mediaLister is a Drive that shows what it holds.
type mediaLister interface {
	MediaSlots(ctx context.Context, n *node.Node) ([]node.MediaSlot, error)
}

// mostDisplaced bounds the slots that are noted in a node's record, and longestImage the bytes of each URL.
const (
	mostDisplaced = 8
	longestImage  = 4096
)

// devices are the drives that a boot of the agent empties.
func (m mediaBoot) devices(n *node.Node) []string {
	if m.removable(n) != nil || n.DriverInternalInfo[node.InstallerDrive] != nil {
		return node.MediaDevices
	}
	return []string{node.MediaCD}
}

// held returns the images in those drives by device, apart from what a flow has put there. A further image of a device is under a name
// like "cdrom 2".
func (m mediaBoot) held(ctx context.Context, n *node.Node, drive mediaLister) (map[string]string, error) {
	slots, err := drive.MediaSlots(ctx, n)
	images := map[string]string{}
	for k, slot := range slots {
		device := deviceOf(slot)
		if !slot.Inserted || !takesCD(slot) && !slices.Contains(m.devices(n), device) || m.fromFlow(n, slot.Image) || len(images) == mostDisplaced {
			continue
		}
		if images[device] != "" {
			device = fmt.Sprint(device, " ", k+1)
		}
		if images[device] = slot.Image; slot.Image == "" || len(slot.Image) > longestImage {
			images[device] = "an image without a usable name"
		}
	}
	return images, err
}

func takesCD(slot node.MediaSlot) bool {
	return slices.Contains(slot.Types, "CD") || slices.Contains(slot.Types, "DVD")
}

// deviceOf names the device that a slot's image was attached as. In a slot for all media, BMCs tell that by the image's extension.
func deviceOf(slot node.MediaSlot) string {
	name, _, _ := strings.Cut(strings.ToLower(slot.Image), "?")
	switch usb := slices.Contains(slot.Types, "USBStick"); {
	case usb && (!takesCD(slot) || slices.Contains([]string{".img", ".ima", ".raw"}, path.Ext(name))):
		return node.MediaDisk
	case takesCD(slot):
		return node.MediaCD
	default:
		return node.MediaFloppy
	}
}

// fromFlow reports whether an image is one that conductors make for the node, or a ready-made one of its agent.
func (m mediaBoot) fromFlow(n *node.Node, image string) bool {
	made := strings.Contains(image, "/ferrite-"+n.UUID+"-") || strings.Contains(image, "/media/") && strings.Contains(image, "/"+n.UUID+".")
	made = made || strings.Contains(image, "/install/") && strings.Contains(image, "/"+n.UUID+"/")
	return made || image != "" && (image == m.cfg.agentISO(n, false) || image == m.cfg.agentISO(n, true))
}

// insertable reports whether what a BMC shows as its image is a URL that it could be given again.
func insertable(image string) bool { return isRemote(image) && strings.Contains(image, "//") }

// noteDisplaced adds the content of the drives to the result of a finished preparation, if the flow must give them back. The machine
// has not been switched yet, so this is also the last moment to refuse a flow that could not bring a live system back.
func (m mediaBoot) noteDisplaced(ctx context.Context, n *node.Node, res bmc.StepResult) (bmc.StepResult, error) {
	if res.Task != "" || !n.BorrowsDrive() {
		return res, nil
	}
	var images map[string]string
	if drive, ok := m.drive.(mediaLister); ok {
		var err error
		if images, err = m.held(ctx, n, drive); err != nil {
			return res, fmt.Errorf("reading what the virtual drives hold: %w", err)
		}
	}
	if n.RunsFromRamdisk() && !m.cfg.namesInstance(n) && !insertable(images[node.MediaCD]) {
		return res, &node.Error{Op: "RunStep", Node: n.UUID, Kind: node.Unsupported, Text: errNoWayBack.Error()}
	}
	res.Learned = &node.Learned{Internal: map[string]any{node.DisplacedMedia: n.DisplacedRecord(images)}}
	return res, nil
}

var (
	errUnnamedInstance = errors.New("set kernel and ramdisk in instance_info, or boot_iso; nothing was done to the machine")
	errNoWayBack       = fmt.Errorf("the instance runs from memory and could not be booted again: %w", errUnnamedInstance)
)

// namesInstance reports whether instance_info says what a ramdisk instance boots. That of an adopted node may be empty.
func (c Config) namesInstance(n *node.Node) bool {
	return c.instanceISO(n) != "" || str(n.InstanceInfo, "kernel") != "" && str(n.InstanceInfo, "ramdisk") != ""
}

// putBack inserts the displaced images again, except the CD if the instance boots from one. An image that the BMC no longer takes
// becomes a warning: it must not keep the instance down.
func (m mediaBoot) putBack(ctx context.Context, n *node.Node, p bmc.Permit) (*node.Learned, error) {
	images := n.Displaced()
	if n.RunsFromRamdisk() {
		delete(images, node.MediaCD)
	}
	var lost []string
	for _, device := range slices.Sorted(maps.Keys(images)) {
		err := errors.New("it can be attached only by hand")
		if slices.Contains(node.MediaDevices, device) && insertable(images[device]) {
			err = m.drive.AttachMedia(ctx, n, device, images[device], p)
		}
		if errors.Is(err, bmc.ErrPermit) || errors.Is(ctx.Err(), context.Canceled) {
			return nil, cmp.Or(ctx.Err(), err)
		}
		if err != nil {
			lost = append(lost, fmt.Sprintf("%s held %.300s (%v)", device, images[device], err))
		}
	}
	l := &node.Learned{Internal: map[string]any{node.DisplacedMedia: nil}}
	if lost != nil {
		l.Warning = node.MaskURLs("The instance boots without virtual media that it had before: " + strings.Join(lost, "; ") + " - attach them again.")
	}
	return l, nil
}
