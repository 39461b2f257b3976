// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
)

type handler func(*call) answer

// routes are a vendor's handlers by path and method. A last segment * matches any id.
type routes map[string]map[string]handler

func (r routes) find(p string) map[string]handler {
	if methods := r[p]; methods != nil {
		return methods
	}
	return r[path.Dir(p)+"/*"]
}

func (r routes) add(method, p string, h handler) {
	p = strings.TrimSuffix(p, "/")
	if r[p] == nil {
		r[p] = map[string]handler{}
	}
	r[p][method] = h
}

func (r routes) get(p string, h handler)   { r.add(http.MethodGet, p, h) }
func (r routes) post(p string, h handler)  { r.add(http.MethodPost, p, h) }
func (r routes) patch(p string, h handler) { r.add(http.MethodPatch, p, h) }

// static adds a resource that never changes.
func (r routes) static(p string, o object) {
	r.get(p, func(*call) answer { return found(maps.Clone(o)) })
}

// list adds a collection whose members come and go.
func (r routes) list(p string, members func(*call) []object) {
	r.get(p, func(c *call) answer {
		var paths []string
		for _, m := range members(c) {
			paths = append(paths, p+"/"+text(m, "Id"))
		}
		return found(collection(paths...))
	})
	r.get(p+"/*", func(c *call) answer {
		all := members(c)
		if i := slices.IndexFunc(all, c.named); i >= 0 {
			return found(maps.Clone(all[i]))
		}
		return notFound
	})
}

func (c *call) named(o object) bool { return o["Id"] == c.id }

func link(p string) object { return object{"@odata.id": p} }

func links(paths ...string) []object {
	out := []object{}
	for _, p := range paths {
		out = append(out, link(p))
	}
	return out
}

func collection(paths ...string) object {
	return object{"Members": links(paths...), "Members@odata.count": len(paths)}
}

// actions lists actions at their usual targets.
func actions(p string, names ...string) object {
	o := object{}
	for _, name := range names {
		o["#"+name] = object{"target": p + "/Actions/" + name}
	}
	return o
}

func status(health string) object { return object{"State": "Enabled", "Health": health} }

func (v *vendor) routes() routes {
	r := routes{}
	service := object{
		"@odata.type": "#ServiceRoot.v1_9_0.ServiceRoot", "Id": "RootService", "RedfishVersion": "1.11.0",
		"Links": object{"Sessions": link(sessions)}, "ProtocolFeaturesSupported": object{"SelectQuery": true}, "Tasks": link(root + "/TaskService"),
	}
	for _, name := range []string{"Systems", "Managers", "Chassis", "SessionService", "AccountService", "UpdateService", "EventService", "Registries"} {
		service[name] = link(root + "/" + name)
	}
	if v.rootVendor != "" {
		service["Vendor"] = v.rootVendor
	}
	r.static("/redfish", object{"v1": root + "/"})
	r.static(root, service)
	r.amendIf(root, (*BMC).offersExpand, func(_ *call, o object) {
		o["ProtocolFeaturesSupported"] = object{"SelectQuery": true, "ExpandQuery": object{"NoLinks": true}}
	})
	r.amendIf(root, (*BMC).saysOneAtATime, func(_ *call, o object) {
		features := maps.Clone(o["ProtocolFeaturesSupported"].(object))
		features["MultipleHTTPRequests"] = false
		o["ProtocolFeaturesSupported"] = features
	})
	r.amendIf(root, (*BMC).rebranded, func(_ *call, o object) { o["Vendor"] = cmp.Or(v.rootVendor, v.manufacturer) })
	for _, add := range []func(routes){
		v.sessionRoutes, v.systemRoutes, v.bootRoutes, v.managerRoutes, v.mediaRoutes, v.hardwareRoutes, v.biosRoutes, v.storageRoutes,
		v.updateRoutes, v.eventRoutes, v.dellRoutes, v.gpuServerRoutes, v.pushRoutes, v.logRoutes, v.oddSystemRoutes,
		v.openBMCRoutes, v.accountRoutes,
	} {
		add(r)
	}
	return r
}
