// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"path"
	"slices"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/gate"
)

// vendorMethods are those of spec redfish-driver.md section 11.
var vendorMethods = []struct {
	node.PassthruMethod
	call func(m *machine, args object) (object, error)
}{
	{node.PassthruMethod{
		Name: "create_subscription", HTTP: http.MethodPost, Acts: gate.Reads, Class: node.Once, Description: "Have the BMC send its events to the URL in Destination.",
		Arguments: []string{"Destination", "Protocol", "Context", "EventTypes", "HttpHeaders"},
	}, (*machine).createSubscription},
	{node.PassthruMethod{
		Name: "delete_subscription", HTTP: http.MethodDelete, Acts: gate.Reads, Class: node.Repeat, Description: "Delete the subscription with this id.", Arguments: []string{"id"},
	}, (*machine).deleteSubscription},
	{node.PassthruMethod{
		Name: "get_subscription", HTTP: http.MethodGet, Acts: gate.Reads, Class: node.Repeat, Description: "Show the subscription with this id.", Arguments: []string{"id"},
	}, (*machine).getSubscription},
	{node.PassthruMethod{
		Name: "get_all_subscriptions", HTTP: http.MethodGet, Acts: gate.Reads, Class: node.Repeat, Description: "Show the BMC's collection of subscriptions.",
	}, (*machine).subscriptions},
	{node.PassthruMethod{
		Name: "eject_vmedia", HTTP: http.MethodPost, Acts: gate.SetsBoot, Class: node.Repeat, Async: true, Arguments: []string{"boot_device"},
		Description: "Eject all virtual media, or that of boot_device: cd, dvd, usb or floppy.",
	}, (*machine).ejectMethod},
}

// Passthru runs a vendor method.
func (d driver) Passthru(ctx context.Context, n *node.Node, name string, args map[string]any, p bmc.Permit) (result map[string]any, err error) {
	for _, method := range vendorMethods {
		if method.Name == name {
			err = d.call(ctx, n, name, p, func(m *machine) (err error) { result, err = method.call(m, args); return err })
			return result, err
		}
	}
	return nil, refusal(n, node.Invalid, "No handler for method %s", name)
}

// service reads a service that the root links to.
func (m *machine) service(name string) (object, error) {
	root, err := m.Get(m.Root)
	if err != nil {
		return nil, err
	}
	o, err := m.Optional(root.Link(name))
	if o == nil {
		return nil, cmp.Or(err, m.unsupported(name))
	}
	return o, nil
}

func (m *machine) subscriptions(object) (object, error) {
	events, err := m.service("EventService")
	if err != nil {
		return nil, err
	}
	all, err := m.Collection(events.Link("Subscriptions"))
	if all == nil {
		return nil, cmp.Or(err, m.unsupported("event subscriptions"))
	}
	return all, nil
}

// subscriptionPath looks the id up among the members, so that an id cannot name another resource.
func (m *machine) subscriptionPath(args object) (string, error) {
	id := resource.Text(args["id"])
	if id == "" {
		return "", m.invalid("id can't be None")
	}
	all, err := m.subscriptions(nil)
	for _, member := range all.Links("Members") {
		if path.Base(member) == id {
			return member, nil
		}
	}
	return "", cmp.Or(err, refusal(m.node, node.NotFound, "Node %s has no subscription %.100q.", m.node.UUID, id))
}

func subscriptionFields(o object) object {
	return object{"Id": o["Id"], "Context": o["Context"], "Protocol": o["Protocol"], "Destination": o["Destination"], "EventTypes": o["EventTypes"]}
}

func (m *machine) getSubscription(args object) (object, error) {
	at, err := m.subscriptionPath(args)
	if err != nil {
		return nil, err
	}
	o, err := m.Get(at)
	return subscriptionFields(o), err
}

func (m *machine) deleteSubscription(args object) (object, error) {
	at, err := m.subscriptionPath(args)
	if err != nil {
		return nil, err
	}
	r, err := m.send(engine.Request{Method: http.MethodDelete, Path: at})
	return nil, m.confirm(r, err, func() error {
		all, err := m.subscriptions(nil)
		if slices.Contains(all.Links("Members"), at) {
			return notYet("the subscription is still listed")
		}
		return err
	})
}

func isURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && u.Scheme != "" && u.Host != ""
}

func (m *machine) createSubscription(args object) (object, error) {
	if !isURL(args.Text("Destination")) {
		return nil, m.invalid("Destination %.200s is not a valid URI", cmp.Or(resource.Text(args["Destination"]), "None"))
	}
	body := object{"Destination": args["Destination"], "Protocol": cmp.Or(args.Text("Protocol"), "Redfish"), "Context": resource.Text(args["Context"])}
	if headers, ok := args["HttpHeaders"].([]any); !ok && args["HttpHeaders"] != nil {
		return nil, m.invalid("HttpHeaders is not a list of headers")
	} else if len(headers) > 0 {
		body["HttpHeaders"] = headers
	}
	events, err := m.service("EventService")
	if err != nil {
		return nil, err
	}
	types, values := args.Texts("EventTypes"), events.Texts("EventTypesForSubscription")
	if args["EventTypes"] == nil {
		types = []string{"Alert"}
	}
	if types == nil || slices.ContainsFunc(types, func(t string) bool { return !resource.Permits(values, t) }) {
		given := resource.Text(args["EventTypes"])
		if types != nil {
			given = "[" + pythonItems(types) + "]"
		}
		return nil, m.invalid("EventTypes %.200s is not a valid value, allowed values {%.200s}", given, pythonItems(values))
	}
	if values != nil || !events.Has("RegistryPrefixes") { // newer services have dropped the property
		body["EventTypes"] = types
	}
	return m.subscribe(events.Link("Subscriptions"), body)
}

// subscribe creates a subscription and returns it. An answer that names none, or only a task, leaves it to be found in the collection.
func (m *machine) subscribe(collection string, body object) (object, error) {
	before, err := m.Collection(collection)
	if err != nil {
		return nil, err
	}
	r, err := m.post(collection, body)
	if err == nil && tasks.Path(r) == "" && r.Object.Has("Id") {
		return subscriptionFields(r.Object), nil
	}
	var created object
	err = m.confirm(r, err, func() error {
		all, err := m.Collection(collection)
		if err != nil {
			return err
		}
		fresh, err := m.All(slices.DeleteFunc(all.Links("Members"), func(p string) bool { return slices.Contains(before.Links("Members"), p) }))
		for _, o := range fresh {
			if resource.SamePath(o.Link(), r.Location) || o.Text("Destination") == body.Text("Destination") {
				created = o
				return nil
			}
		}
		return cmp.Or(err, error(notYet("the subscription is not listed")))
	})
	return subscriptionFields(created), err
}

func (m *machine) ejectMethod(args object) (object, error) {
	if args["boot_device"] == nil {
		return nil, m.detach(nil)
	}
	device := map[string]string{"cd": node.MediaCD, "dvd": node.MediaCD, "usb": node.MediaDisk, "floppy": node.MediaFloppy}[args.Text("boot_device")]
	if device == "" {
		return nil, m.invalid("Boot device %.100s is not a valid value: wanted cd, dvd, usb or floppy.", resource.Text(args["boot_device"]))
	}
	return nil, m.detach([]string{device})
}
