// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"

	"ferrite/bmc"
	"ferrite/node"
)

const keyHTTPBoot = "HttpBootUri"

// HTTPBoot treats a system's UEFI HTTP boot URL as a drive, for boot interface redfish-https.
type HTTPBoot struct{ d driver }

// HTTPBoot returns that drive.
func (c *Client) HTTPBoot() HTTPBoot { return HTTPBoot{driver{c, Skills["redfish"]}} }

// CheckBoot refuses a system that lists its boot targets without UefiHttp.
func (h HTTPBoot) CheckBoot(ctx context.Context, n *node.Node) error {
	return h.d.call(ctx, n, "get boot device", nil, func(m *machine) error {
		o := &override{machine: m}
		o.settings, _ = m.hasty().Optional(o.settingsPath()) // without it, the system's list decides
		if _, err := o.targetFor("uefihttp"); err != nil {
			return m.badArgument("%v Use boot interface redfish-virtual-media.", err)
		}
		return nil
	})
}

// AttachMedia sets the URL, together with the target that uses it.
func (h HTTPBoot) AttachMedia(ctx context.Context, n *node.Node, _, url string, p bmc.Permit) error {
	return h.d.call(ctx, n, "set boot device", p, func(m *machine) error {
		o, err := m.override()
		if err != nil {
			return err
		}
		r, err := o.change(object{keyHTTPBoot: url, keyTarget: bootTargets["uefihttp"]})
		return o.confirmForBoot(r, err, o.hasBootURL(url))
	})
}

// DetachMedia clears the URL.
func (h HTTPBoot) DetachMedia(ctx context.Context, n *node.Node, _ []string, p bmc.Permit) error {
	return h.d.call(ctx, n, "set boot device", p, func(m *machine) error {
		o, err := m.override()
		if err != nil || o.value(keyHTTPBoot) == "" {
			return err
		}
		r, err := o.change(object{keyHTTPBoot: nil})
		return o.confirmForBoot(r, err, o.hasBootURL(""))
	})
}

// hasBootURL reads the URL back. Its errors quote none, because URLs carry signatures.
func (o *override) hasBootURL(url string) readBack {
	return func() error {
		if err := o.reread(); err != nil {
			return err
		}
		holder := o.settings.Object("Boot")
		if !holder.Has(keyHTTPBoot) {
			holder = o.system.Object("Boot")
		}
		switch found := holder.Text(keyHTTPBoot); {
		case !holder.Has(keyHTTPBoot):
			return errNotShown
		case found == url, found == "" && o.system.Text("Boot", keyHTTPBoot) == url:
			return nil
		case found == "":
			return notYet(keyHTTPBoot + " is empty")
		default:
			return notYet(keyHTTPBoot + " holds another URL")
		}
	}
}
