// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"
)

// Volume is a volume in Cinder. AddVolume fills in what is empty.
type Volume struct {
	ID          string
	Project     string // the default is "demo"
	Status      string // the default is available
	Type        string // of its connections; the default is iscsi
	Multiattach bool
	ReadOnly    bool
	// Data replaces keys of its connections' data. The defaults name one portal, and a CHAP login.
	Data map[string]any

	Attachments []Attachment
	Attached    int         // how many attachments were ever made
	Connections []Connector // that are open
}

// Attachment ties a volume to a server.
type Attachment struct {
	ID, Server, Device string
	Status             string     // attached, or reserved or attaching while Nova is at work
	Connector          *Connector // only Nova's attachments store one
}

// Connector identifies the machine at the other end of a connection.
type Connector struct{ Host, Initiator string }

// cinder is the state of the volume service.
type cinder struct{ volumes map[string]*Volume }

func (c *Cloud) newCinder() *service {
	c.cinder = cinder{map[string]*Volume{}}
	with := func(handle func(*request, *Volume) answer) func(*request) answer {
		return func(r *request) answer {
			v := c.cinder.volumes[r.args[0]]
			if v == nil || !r.token.sees(v.Project) {
				return cinderError(http.StatusNotFound, "", "Volume "+r.args[0]+" could not be found.")
			}
			return handle(r, v)
		}
	}
	return &service{name: Cinder, kind: "block-storage", aliases: []string{"volumev3"}, version: "v3", scoped: true, refuse: cinderError, routes: []route{
		{"GET volumes", func(*request) answer { return reply(http.StatusOK, object{"volumes": []object{}}) }},
		{"GET volumes/{id}", with(func(_ *request, v *Volume) answer { return reply(http.StatusOK, object{"volume": v.view()}) })},
		{"POST volumes/{id}/action", with(volumeAction)},
		{"GET attachments", sinceAttachments(c.listAttachments)},
		{"DELETE attachments/{id}", sinceAttachments(c.deleteAttachment)},
	}}
}

// AddVolume adds a volume, or replaces the one with its ID, and returns it.
func (c *Cloud) AddVolume(v Volume) Volume {
	v.ID, v.Project, v.Status, v.Type = cmp.Or(v.ID, uuid.NewString()), cmp.Or(v.Project, "demo"), cmp.Or(v.Status, "available"), cmp.Or(v.Type, "iscsi")
	data := object{"target_wwn": []any{"5000000000000001"}, "target_lun": 1, "volume_id": v.ID, "access_mode": "rw", "encrypted": false}
	if v.Type == "iscsi" {
		delete(data, "target_wwn")
		maps.Copy(data, object{
			"target_portal": "127.0.0.1:3260", "target_iqn": "iqn.2010-10.org.openstack:volume-" + v.ID,
			"auth_method": "CHAP", "auth_username": "user-" + uuid.NewString()[:8], "auth_password": "chap-" + uuid.NewString()[:8],
		})
	}
	if v.ReadOnly {
		data["access_mode"] = "ro"
	}
	maps.Copy(data, v.Data)
	v.Data = data
	c.locked(func() { c.cinder.volumes[v.ID] = v.clone() })
	return v
}

func (v *Volume) clone() *Volume {
	x := *v
	x.Attachments, x.Connections, x.Data = slices.Clone(v.Attachments), slices.Clone(v.Connections), maps.Clone(v.Data)
	return &x
}

// Volume returns a volume, or the zero value.
func (c *Cloud) Volume(id string) (v Volume) {
	c.ChangeVolume(id, func(stored *Volume) { v = *stored.clone() })
	return v
}

// ChangeVolume changes a volume, if it exists.
func (c *Cloud) ChangeVolume(id string, change func(*Volume)) {
	c.locked(func() {
		if v := c.cinder.volumes[id]; v != nil {
			change(v)
		}
	})
}

// DeleteVolume removes a volume.
func (c *Cloud) DeleteVolume(id string) { c.locked(func() { delete(c.cinder.volumes, id) }) }

// AttachAsNova attaches a volume as Nova does before a deployment, and returns the properties that Nova gives the volume target.
func (c *Cloud) AttachAsNova(id, server, initiator string) (properties map[string]any) {
	c.ChangeVolume(id, func(v *Volume) {
		connector := Connector{Host: "nova-" + server, Initiator: initiator}
		v.Attachments = append(v.Attachments, Attachment{uuid.NewString(), server, "/dev/sda", "attached", &connector})
		v.Status, v.Attached, v.Connections, properties = "in-use", v.Attached+1, append(v.Connections, connector), maps.Clone(v.Data)
	})
	return properties
}

// LogIn is the storage's answer to an iSCSI login. path is a root path, which ends in the target's name.
func (c *Cloud) LogIn(path, initiator, user, secret string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, v := range c.cinder.volumes {
		text := func(key string) string { s, _ := v.Data[key].(string); return s }
		if v.Type == "iscsi" && strings.HasSuffix(path, ":"+text("target_iqn")) && text("auth_username") == user && text("auth_password") == secret &&
			slices.ContainsFunc(v.Connections, func(x Connector) bool { return x.Initiator == initiator }) {
			return nil
		}
	}
	return fmt.Errorf("the storage refuses the login of %s to %s", initiator, path)
}

// BootScriptURL returns what Neutron's DHCP server tells iPXE on a machine with this address, or "".
func (c *Cloud) BootScriptURL(mac string) string {
	for _, p := range c.Ports(func(p Port) bool { return p.Host != "" && strings.EqualFold(p.MAC, mac) }) {
		for _, o := range p.Options {
			if o.Name == "tag:ipxe,67" {
				return o.Value
			}
		}
	}
	return ""
}

func (v *Volume) view() object {
	attachments := []object{}
	for _, a := range v.Attachments {
		if a.Status == "attached" {
			attachments = append(attachments, object{"id": v.ID, "volume_id": v.ID, "attachment_id": a.ID, "server_id": a.Server, "device": a.Device})
		}
	}
	return object{"id": v.ID, "status": v.Status, "multiattach": v.Multiattach, "attachments": attachments, "os-vol-tenant-attr:tenant_id": v.Project}
}

// sinceAttachments hides a route from requests without a microversion.
func sinceAttachments(handle func(*request) answer) func(*request) answer {
	return func(r *request) answer {
		if !strings.HasPrefix(r.header.Get("OpenStack-API-Version"), "volume 3.") {
			return cinderError(http.StatusNotFound, "", "The resource could not be found.")
		}
		return handle(r)
	}
}

func (c *Cloud) listAttachments(r *request) answer {
	all := []object{}
	if v := c.cinder.volumes[r.Query.Get("volume_id")]; v != nil && (v.Project == r.Project || r.token.has("admin") && r.Query.Has("all_tenants")) {
		for _, a := range v.Attachments {
			all = append(all, object{"id": a.ID, "status": a.Status, "instance": a.Server, "volume_id": v.ID})
		}
	}
	return reply(http.StatusOK, object{"attachments": all})
}

func (c *Cloud) deleteAttachment(r *request) answer {
	for _, v := range c.cinder.volumes {
		for _, a := range v.Attachments {
			if a.ID != r.args[0] || !r.token.sees(v.Project) {
				continue
			}
			if a.Connector != nil && r.ServiceUser == "" {
				return usedByNova()
			}
			if a.Connector != nil {
				v.disconnect(*a.Connector)
			}
			v.remove(a.ID)
			return reply(http.StatusOK, object{"attachments": []object{}})
		}
	}
	return cinderError(http.StatusNotFound, "", "There is no attachment "+r.args[0]+".")
}

func cinderError(status int, _, message string) answer {
	name := map[int]string{400: "badRequest", 403: "forbidden", 404: "itemNotFound", 405: "badMethod", 409: "conflictingRequest", 503: "serviceUnavailable"}[status]
	if name == "" {
		name = "computeFault"
	}
	return reply(status, object{name: object{"code": status, "message": message}})
}
