// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/internal/mediaform"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	keyTransport = "vmedia_transport_protocol"
	keyProtocol  = mediaform.Protocol
)

// removableKeys are a key of driver_info and its old name.
var removableKeys = []string{"config_via_removable", "config_via_floppy"}

// transport returns the node's protocol for virtual media; "" = the BMC decides.
func transport(n *node.Node) (string, error) {
	protocol := strings.ToUpper(strings.TrimSpace(resource.Text(n.DriverInfo[keyTransport])))
	if !slices.Contains([]string{"", "HTTP", "HTTPS", "NFS", "CIFS"}, protocol) {
		return "", badValue(n, keyTransport, "HTTP, HTTPS, NFS or CIFS")
	}
	return protocol, nil
}

// isShare reports whether a protocol is that of a file share.
func isShare(protocol string) bool { return protocol == "NFS" || protocol == "CIFS" }

func isHTTP(url string) bool { return strings.HasPrefix(strings.ToLower(url), "http") }

// protocolFor returns the TransferProtocolType to send with a URL, or "". A share's protocol does not apply to an HTTP URL.
func (m *machine) protocolFor(slot object, url string) (string, error) {
	protocol, err := transport(m.node)
	if protocol == "" || isShare(protocol) == isHTTP(url) {
		return "", err
	}
	values := append(slot.Object("Actions", "#VirtualMedia.InsertMedia").Allowed(keyProtocol), slot.Allowed(keyProtocol)...)
	if protocol != "HTTP" && !resource.Permits(values, protocol) {
		return "", m.notAllowed(keyProtocol, protocol, values)
	}
	return protocol, nil
}

// validateMediaBoot checks driver_info for the boot interfaces that use virtual media.
func (d driver) validateMediaBoot(n *node.Node) error {
	return cmp.Or(d.validate(n), d.validateMedia(n))
}

func (d driver) validateMedia(n *node.Node) error {
	for _, key := range removableKeys {
		if _, ok := resource.Boolean(n.DriverInfo[key]); !ok && n.DriverInfo[key] != nil {
			return badValue(n, key, "true or false")
		}
	}
	if url := resource.Text(n.DriverInfo["external_http_url"]); url != "" && (!isURL(url) || !isHTTP(url)) {
		return badValue(n, "external_http_url", "a URL like http://conductor.example:8080")
	}
	protocol, err := transport(n)
	agent, _ := node.AgentISO(n.DriverInfo, "deploy_iso")
	iso := cmp.Or(agent, resource.Text(n.InstanceInfo["boot_iso"]))
	if folder, _ := d.Share(n); folder == "" && isShare(protocol) && (iso == "" || isHTTP(iso) || strings.HasPrefix(iso, "file:")) {
		return badValue(n, keyTransport, fmt.Sprintf("HTTP or HTTPS, a deploy_iso on such a share, or the settings %[1]s.base_url and %[1]s.share_path", strings.ToLower(protocol)))
	}
	return err
}

// WantsRemovable reports whether the agent's parameters go onto a removable drive.
func (driver) WantsRemovable(n *node.Node) bool {
	for _, key := range removableKeys {
		if on, ok := resource.Boolean(n.DriverInfo[key]); ok {
			return on
		}
	}
	return false
}

// AttachRemovable inserts an image as a USB drive, or else as a floppy disk. It ejects nothing, because such a slot may hold the CD.
func (d driver) AttachRemovable(ctx context.Context, n *node.Node, url string, p bmc.Permit) error {
	return d.call(ctx, n, "insert virtual media", p, func(m *machine) error {
		slots, err := m.usableSlots()
		if err != nil {
			return err
		}
		slots = slices.DeleteFunc(slots, occupied)
		if slots = append(slotsFor(slots, node.MediaDisk), slotsFor(slots, node.MediaFloppy)...); len(slots) == 0 { // Ironic continues too
			m.cfg.Logger.Warn("config_via_removable is set, but the BMC has no free USB or floppy slot", "node", n.UUID)
			return nil
		}
		return m.mount(slots, url, node.MediaDisk, node.MediaFloppy)
	})
}
