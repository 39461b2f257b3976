// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/delivery"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/internal/survey"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// sender hands an image to a BMC.
type sender struct {
	resource.Reader
	ctx        context.Context
	node       *node.Node
	store      FirmwareStore // nil = there is no image cache
	host, root string
	bmc        delivery.BMC // as far as the system shows it

	adapters  func() ([]object, error)
	component func(name string) (node.Component, error)
	post      func(target string, body any) (engine.Response, error)
	note      func(text string)                            // for the node's history
	upload    func(engine.Upload) (engine.Response, error) // it passes no layer that repeats requests (S12)
}

// sender returns the sender for the length of the call.
func (m *machine) sender() sender {
	return sender{
		Reader: m.Reader, ctx: m.ctx, node: m.node, store: m.cfg.Firmware, host: m.Host, root: m.Root,
		bmc:      delivery.BMC{Vendor: m.vendorWords(), System: m.system.Link(), Manager: cmp.Or(m.managerPaths()...)},
		adapters: m.adapters, post: m.post,
		component: func(name string) (node.Component, error) { return survey.Component(m.forSurvey(), name, inventoryTime) },
		upload:    func(u engine.Upload) (engine.Response, error) { return m.client.Upload(m.ctx, m.by, m.permit, u) },
	}
}

// prepare refuses an image that cannot be sent, and gives one that must be uploaded that source, so that it is fetched first.
// name is what errors call it.
func (s sender) prepare(name string, image firmwareImage, component string) (firmwareImage, error) {
	r, err := s.request(name, image, component)
	if err == nil && r.Uploads() && r.Otherwise == nil {
		image.source = sourceUpload
	}
	if image.shutDownFirst == nil {
		image.shutDownFirst = new(r.ShutDownFirst)
	}
	image.request = fmt.Sprint(image.url, image.checksum, r.Way, r.Parameters["Targets"], r.Parameters["UpdateComponent"], image.options.Parameters)
	return image, err
}

// send starts one update and returns the BMC's answer, in which the caller looks for the task. component may be empty.
// An error must describe an unknown outcome (engine.Describe) unless the BMC has certainly not taken the image.
func (s sender) send(image firmwareImage, component string) (none engine.Response, _ error) {
	r, err := s.request("the image", image, component)
	if err != nil {
		return none, err
	}
	if !r.Uploads() {
		return s.post(r.Path, r.Parameters)
	}
	file, err := s.store.OpenFirmware(s.ctx, image.url, image.checksum)
	mayBeFetched := r.Otherwise != nil && !image.fetched() // an image with a checksum may have failed for that
	if err != nil && mayBeFetched && s.ctx.Err() == nil {  // perhaps only the BMC can reach it
		s.note("The conductor could not download the image, so the BMC fetches it, without the vendor's options that keep its settings.")
		return s.post(r.Otherwise.Path, r.Otherwise.Parameters)
	}
	if err != nil {
		return none, s.refuse("the image %s was not uploaded: %v", node.MaskURLs(image.url), err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return none, err
	}
	u, err := r.Upload(image.url, file, info.Size())
	if err != nil {
		return none, s.refuse("nothing was uploaded: %v", err)
	}
	answer, err := s.upload(u)
	if _, cut := errors.AsType[*engine.CutError](err); cut {
		err = fmt.Errorf("%w; nothing was installed, so the update can be run again", err)
	} else if resource.Status(err) == http.StatusRequestEntityTooLarge {
		err = s.refuse("the BMC refuses an image of %d bytes as too large: check that it is meant for this BMC", u.Size)
	}
	return answer, err
}

// refuse fails a step that has changed nothing, which keeps the node out of maintenance.
func (s sender) refuse(format string, args ...any) error {
	return refusal(s.node, node.Unsupported, format, args...)
}

// request reads what the BMC offers, and chooses the way for an image.
func (s sender) request(name string, image firmwareImage, component string) (r delivery.Request, err error) {
	b, err := s.describe()
	if err != nil {
		return r, err
	}
	want := delivery.Image{Options: image.options, Component: component, Cached: s.store != nil && image.downloadable()}
	var unserved error
	switch image.source {
	case sourceHTTP:
		want.URL = image.url
	case sourceLocal:
		want.URL, unserved = s.store.FirmwareURL(s.node, s.host, image.url, image.checksum)
	}
	if unserved != nil {
		want.URL = ""
	}
	r, err = delivery.Choose(b, want)
	if r.Path != "" && delivery.NeedsEntry(b, component, r) {
		want.Entry, err = s.entry(want, r)
		if err != nil {
			return r, s.refuse("%s %v", name, err)
		}
		r, err = delivery.Choose(b, want)
	}
	switch {
	case errors.Is(err, delivery.ErrNoWay):
		return r, s.refuse("Driver %s does not support firmware updates (disabled or not implemented) on node %s: %v.", s.node.Driver, s.node.UUID, err)
	case err != nil:
		return r, s.refuse("%s: %v", name, cmp.Or(unserved, err))
	default:
		return r, nil
	}
}

func (s sender) describe() (delivery.BMC, error) {
	b := s.bmc
	root, err := s.Get(s.root)
	if err != nil {
		return b, err
	}
	if b.Service, err = s.Optional(root.Link("UpdateService")); b.Service == nil {
		return b, err
	}
	systems, err := s.Optional(root.Link("Systems"))
	manager, _ := s.Optional(b.Manager) // a reseller's machine may name the maker of its board only there
	b.OtherSystems, b.Vendor = len(systems.Links("Members")) > 1, slices.Concat(b.Vendor, words(root.Text("Product")+" "+manager.Text("Manufacturer")))
	b.Software = quirks.SoftwareOf(manager)
	if slices.Contains(b.Vendor, string(quirks.OpenBMC)) {
		b.Software = quirks.OpenBMC
	}
	var unread error
	b.ActionInfo, unread = s.Optional(delivery.ActionInfoPath(b.Service))
	if busy(unread) { // after any other failure, the BMC decides
		return b, unread
	}
	return b, err
}

// entry returns the path of a component in the firmware inventory; "" = it has none that the BMC can update.
func (s sender) entry(image delivery.Image, without delivery.Request) (string, error) {
	if node.IsNIC(image.Component) { // the inventory has other names for adapters
		return "", nil
	}
	c, err := s.component(image.Component)
	unnamed := err != nil && !without.Uploads() && without.Parameters["Targets"] == nil // such a BMC may take the image for its own
	required := node.IsInventoryName(image.Component) || unnamed && image.Targets == nil
	switch {
	case c.Name != "" && !c.ReadOnly:
		return c.URI, nil
	case !required, c.ReadOnly && image.Targets != nil:
		return "", nil
	case c.ReadOnly:
		return "", readOnly(image.Component)
	case err != nil:
		return "", fmt.Errorf("has the component %q, which is not in the part of the BMC's list that could be read (%w): try again", image.Component, err)
	default:
		return "", notListed(image.Component, nil)
	}
}

// checkComponent refuses a name that is none, and an unknown adapter. Any ID passes if the BMC lists no adapter, as many do while the
// machine is off.
func (s sender) checkComponent(name, component string) error {
	err := checkComponentName(component)
	if err == nil && node.IsNIC(component) {
		adapters, _ := s.adapters()
		var known []string
		for _, a := range adapters {
			known = append(known, adapterName(a))
		}
		if len(known) > 0 && !slices.Contains(known, strings.TrimSpace(component)) {
			err = notListed(component, known)
		}
	}
	if err != nil {
		return s.refuse("%s %v", name, err)
	}
	return nil
}
