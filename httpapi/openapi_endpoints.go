// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// catalog holds the descriptions of routes by "METHOD /path".
type catalog map[string]endpoint

func endpoints() catalog {
	c := catalog{}
	for _, k := range slices.Concat(nodesKinds, freeKinds, []kind{volumeConnectors, volumeTargets}) {
		k.describe(c)
	}
	c.nodes()
	c.nodeStates()
	c.nodeManagement()
	c.nodeParts()
	c.services()
	c.extensions()
	return c
}

func (c catalog) get(path, summary string, reply schema, query ...string) {
	c["GET "+path] = endpoint{summary: summary, status: http.StatusOK, reply: reply, query: query}
}

// async describes a request that is answered with 202 and no body, sync one with 204.
func (c catalog) async(route, summary string, body schema) {
	c[route] = endpoint{summary: summary, status: http.StatusAccepted, body: body}
}

func (c catalog) sync(route, summary string, body schema, query ...string) {
	c[route] = endpoint{summary: summary, status: http.StatusNoContent, body: body, query: query}
}

// list describes a paged list and its /detail, if the router has one.
func (c catalog) list(path, summary, envelope string, item schema, filters ...string) {
	page := objectOf(envelope+"!", arrayOf(item), "next", "string")
	c.get(path, summary, page, slices.Concat(pageArgs, filters, []string{"fields", "detail"})...)
	c.get(path+"/detail", summary+" with all fields", page, slices.Concat(pageArgs, filters)...)
}

// describe adds the routes that every resource has.
func (k *resource[T]) describe(c catalog) {
	one, item, name := "/"+k.path+"/"+k.param, k.table.Schema(), strings.ToLower(k.rules.Title)
	plural, envelope := strings.TrimSuffix(name, "s")+"s", cmp.Or(k.envelope, k.path)
	c.list("/"+k.path, "List "+plural, envelope, item, k.args...)
	c.list("/nodes/{node}/"+k.path, "List a node's "+plural, envelope, item)
	c.get(one, "Show "+name, item, "fields")
	c["POST /"+k.path] = endpoint{summary: "Create " + name, status: http.StatusCreated, body: k.table.CreateSchema(), reply: item}
	c["PATCH "+one] = endpoint{summary: "Update " + name, status: http.StatusOK, body: k.table.PatchSchema(), reply: item}
	c.sync("DELETE "+one, "Delete "+name, nil)
}

func (c catalog) nodes() {
	item, names := wire.Nodes.Schema(), slices.Sorted(maps.Keys(filters))
	c.list("/nodes", "List nodes", "nodes", item, names...)
	c.list("/chassis/{chassis}/nodes", "List the nodes of a chassis", "nodes", item, names...)
	c.get("/nodes/{node}", "Show node", item, "fields")
	c.get("/nodes/{node}/{field}", "Show one field of a node", item)
	c["POST /nodes"] = endpoint{summary: "Create node", status: http.StatusCreated, body: wire.Nodes.CreateSchema(), reply: item}
	c["PATCH /nodes/{node}"] = endpoint{summary: "Update node", status: http.StatusOK, body: wire.Nodes.PatchSchema(), reply: item, query: []string{"reset_interfaces"}}
	c.sync("DELETE /nodes/{node}", "Delete node", nil)
	validity := schema{"type": "object", "additionalProperties": objectOf("result!", "bool or null", "reason", "string")}
	c.get("/nodes/{node}/validate", "Validate a node's interfaces", validity)
	c.get("/nodes/validate", "Validate the node that the query names", validity, "node", "node_uuid")
	c.async("PUT /nodes/{node}/maintenance", "Set maintenance mode", objectOf("reason", "string or null"))
	c.async("DELETE /nodes/{node}/maintenance", "Clear maintenance mode", nil)
}

func (c catalog) nodeStates() {
	const at = "/nodes/{node}/states"
	steps := arrayOf(objectOf("interface!", "string", "step!", "string", "args", "object", "priority", "int"))
	c.get(at, "Show a node's states", wire.States.Schema())
	c.async("PUT "+at+"/power", "Change the power state", objectOf("target!", enumOf(powerTargets...), "timeout", "int"))
	c.async("PUT "+at+"/provision", "Change the provision state", objectOf(
		"target!", enumOf(node.Verbs()...), "configdrive", schema{"type": []string{"string", "object"}}, "clean_steps", steps, "deploy_steps", steps,
		"service_steps", steps, "rescue_password", "string", "disable_ramdisk", "bool", "runbook", "string"))
	c.sync("PUT "+at+"/raid", "Set the target RAID configuration", wire.RAIDSchema())
	c.get(at+"/console", "Show the console", objectOf("console_enabled!", "bool", "console_info!", "object or null"))
	c.async("PUT "+at+"/console", "Start or stop the console", objectOf("enabled!", "bool"))
	c.async("PUT "+at+"/boot_mode", "Change the boot mode", objectOf("target!", enumOf("uefi", "bios")))
	c.async("PUT "+at+"/secure_boot", "Turn secure boot on or off", objectOf("target!", "bool"))
}

func (c catalog) nodeManagement() {
	const at, media = "/nodes/{node}/management", "/nodes/{node}/vmedia"
	c.get(at+"/boot_device", "Read the boot device", objectOf("boot_device!", "string or null", "persistent!", "bool or null"))
	c.sync("PUT "+at+"/boot_device", "Set the boot device", objectOf("boot_device!", "string", "persistent", "bool"))
	c.get(at+"/boot_device/supported", "List supported boot devices", objectOf("supported_boot_devices!", "array of string"))
	c.sync("PUT "+at+"/inject_nmi", "Inject a non-maskable interrupt", nil)
	indicator := objectOf("name!", "string", "component!", "string", "readonly!", "bool", "states!", "array of string", "links!", "array[2]")
	c.get(at+"/indicators", "List indicators", objectOf("indicators!", arrayOf(indicator)), "component")
	c.get(at+"/indicators/{name}", "Read an indicator", objectOf("state!", "string"))
	c.sync("PUT "+at+"/indicators/{name}", "Set an indicator", objectOf("state!", enumOf(indicatorStates...)))
	c.get(media, "List virtual drives", arrayOf(objectOf("media_types!", "array of string", "inserted!", "bool", "image!", "string")))
	c.sync("POST "+media, "Attach virtual media", objectOf("device_type!", enumOf(node.MediaDevices...), "image_url!", "string", "image_download_source", enumOf(downloadSources...)))
	c.sync("DELETE "+media, "Detach virtual media", nil, "device_types")
	c.sync("DELETE "+media+"/{device}", "Detach one type of virtual media", nil)
	for _, path := range []string{"/nodes/{node}/vendor_passthru", "/drivers/{driver}/vendor_passthru"} {
		c.get(path+"/methods", "List vendor methods", objectOf())
		for method, body := range map[string]schema{"GET ": nil, "DELETE ": nil, "POST ": objectOf(), "PUT ": objectOf()} {
			c[method+path] = endpoint{summary: "Call a vendor method", body: body, query: []string{"method"}}
			c[method+path+"/{method}"] = endpoint{summary: "Call a vendor method", body: body}
		}
	}
}

func (c catalog) nodeParts() {
	const at = "/nodes/{node}"
	for _, path := range []string{at + "/traits", "/runbooks/{runbook}/traits"} {
		c.get(path, "List traits", objectOf("traits!", "array of string"))
		c.sync("PUT "+path, "Replace all traits", objectOf("traits!", "array of string"))
		c.sync("DELETE "+path, "Remove all traits", nil)
		c.sync("PUT "+path+"/{trait}", "Add a trait", nil)
		c.sync("DELETE "+path+"/{trait}", "Remove a trait", nil)
	}
	c.get(at+"/vifs", "List virtual interfaces", objectOf("vifs!", arrayOf(objectOf("id!", "string"))))
	c.sync("POST "+at+"/vifs", "Attach a virtual interface", objectOf("id!", "string", "port_uuid", "string", "portgroup_uuid", "string"))
	c.sync("DELETE "+at+"/vifs/{vif}", "Detach a virtual interface", nil)
	c.get(at+"/bios", "List BIOS settings", objectOf("bios!", arrayOf(wire.BIOSSettings.Schema())), "detail", "fields")
	c.get(at+"/bios/{setting}", "Show a BIOS setting", schema{"type": "object", "additionalProperties": wire.BIOSSettings.Schema()})
	c.get(at+"/firmware", "List firmware versions", objectOf("firmware!", arrayOf(wire.FirmwareComponents.Schema())), "detail", "fields")
	history := objectOf("history!", arrayOf(wire.History.Schema()), "next", "string")
	c.get(at+"/history", "List history events", history, slices.Concat(pageArgs, []string{"detail"})...)
	c.get(at+"/history/detail", "List history events with all fields", history, pageArgs...)
	c.get(at+"/history/{event}", "Show a history event", wire.History.Schema())
	c.get(at+"/inventory", "Show the result of inspection", objectOf("inventory!", "object", "plugin_data!", "object"))
	c.get(at+"/children", "List child nodes", objectOf("children!", "array of string", "links", "object"))
	c.get(at+"/allocation", "Show a node's allocation", wire.Allocations.Schema(), "fields")
	c.sync("DELETE "+at+"/allocation", "Delete a node's allocation", nil)
	c.list("/portgroups/{portgroup}/ports", "List the ports of a portgroup", "ports", wire.Ports.Schema())
	for _, path := range []string{"/volume", at + "/volume"} {
		c.get(path, "Link to volume connectors and targets", objectOf("links!", "array[2]", "connectors!", "array[2]", "targets!", "array[2]"))
	}
}

func (c catalog) services() {
	texts := schema{"type": "object", "additionalProperties": wire.SchemaOf("string")}
	c.get("/drivers", "List hardware types", objectOf("drivers!", arrayOf(wire.Drivers.Schema())), "type", "detail", "fields")
	c.get("/drivers/{driver}", "Show a hardware type", wire.Drivers.Schema(), "fields")
	c.get("/drivers/{driver}/properties", "Explain the keys of driver_info", texts)
	c.get("/drivers/properties", "Explain the keys of driver_info", texts, "driver_name")
	c.get("/drivers/{driver}/raid/logical_disk_properties", "Explain the properties of logical disks", texts)
	c.list("/conductors", "List conductors", "conductors", wire.Conductors.Schema())
	c.get("/conductors/{conductor}", "Show conductor", wire.Conductors.Schema(), "fields")
	c.get("/shards", "Count nodes by shard", objectOf("shards!", arrayOf(objectOf("name!", "string", "count!", "int"))))
	c.sync("POST /events", "Report network events", objectOf("events!", arrayOf(objectOf("event!", "string"))))
	c.get("/lookup", "Find the node that an agent runs on", objectOf("node!", "object", "config!", "object"), "addresses", "node_uuid")
	beat := []any{
		"callback_url!", "string", "agent_token!", "string",
		"agent_version", "string", "agent_verify_ca", "string", "agent_status", "string", "agent_status_message", "string",
	}
	c.async("POST /heartbeat/{node}", "Report that an agent is alive", objectOf(beat...))
	c.async("POST /heartbeat", "Report that an agent is alive", objectOf(append(beat, "node_ident!", "string")...))
	c["POST /continue_inspection"] = endpoint{
		summary: "Deliver an agent's inventory", status: http.StatusAccepted, body: objectOf("inventory!", "object"), reply: objectOf(), query: []string{"node_uuid"},
	}
}
