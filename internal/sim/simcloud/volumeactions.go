// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/google/uuid"
)

// actionArgs are the arguments of all actions on a volume.
type actionArgs struct {
	Connector        Connector
	Mountpoint, Mode string
	Server           string `json:"instance_uuid"`
	Attachment       string `json:"attachment_id"`
}

func (c Call) action() (string, actionArgs) {
	var body map[string]actionArgs
	if c.Service == Cinder && json.Unmarshal(c.Body, &body) == nil && len(body) == 1 {
		for name, args := range body {
			return name, args
		}
	}
	return "", actionArgs{}
}

// Action returns the name of an action on a volume, like "os-attach"; "" = the call is none.
func (c Call) Action() string { name, _ := c.action(); return name }

func volumeAction(r *request, v *Volume) answer {
	name, args := r.action()
	guarded := r.ServiceUser == "" && (len(v.Attachments) > 1 && name == "os-terminate_connection" ||
		slices.ContainsFunc(v.Attachments, func(a Attachment) bool { return a.Connector != nil }))
	switch name {
	case "os-reserve":
		if v.Status != "available" && (v.Status != "in-use" || !v.Multiattach) {
			return invalidVolume("A volume in status " + v.Status + " cannot be reserved.")
		}
		v.Status = "attaching"
	case "os-unreserve":
		v.settleFrom("attaching")
	case "os-initialize_connection":
		v.disconnect(args.Connector)
		v.Connections = append(v.Connections, args.Connector)
		return reply(http.StatusOK, object{"connection_info": object{"driver_volume_type": v.Type, "data": v.Data}})
	case "os-attach":
		return v.attach(args)
	case "os-begin_detaching":
		if v.Status != "in-use" {
			return invalidVolume("The volume must be in use to be detached.")
		}
		v.Status = "detaching"
	case "os-roll_detaching":
		v.settleFrom("detaching")
	case "os-terminate_connection":
		if guarded {
			return usedByNova()
		}
		v.disconnect(args.Connector)
		v.settleFrom("attaching")
	case "os-detach":
		if guarded {
			return usedByNova()
		}
		v.remove(args.Attachment)
	default:
		return cinderError(http.StatusBadRequest, "", "There is no such action: "+name)
	}
	return reply(http.StatusAccepted, nil)
}

// attach needs no reservation, and makes no second attachment for a server.
func (v *Volume) attach(args actionArgs) answer {
	switch {
	case args.Mountpoint == "" || uuid.Validate(args.Server) != nil:
		return cinderError(http.StatusBadRequest, "", "Invalid input for field/attribute os-attach.")
	case v.ReadOnly && args.Mode != "ro":
		return invalidVolume("The volume is read-only.")
	case slices.ContainsFunc(v.Attachments, func(a Attachment) bool { return a.Server == args.Server }):
	case v.Status == "in-use" && !v.Multiattach:
		return invalidVolume("The volume is already attached.")
	default:
		v.Attachments = append(v.Attachments, Attachment{uuid.NewString(), args.Server, args.Mountpoint, "attached", nil})
		v.Attached++
	}
	v.Status = "in-use"
	return reply(http.StatusAccepted, nil)
}

func (v *Volume) disconnect(c Connector) {
	v.Connections = slices.DeleteFunc(v.Connections, func(x Connector) bool { return x == c })
}

func (v *Volume) remove(attachment string) {
	v.Attachments = slices.DeleteFunc(v.Attachments, func(a Attachment) bool { return a.ID == attachment })
	v.settleFrom(v.Status)
}

// settleFrom gives a volume that has this status the one that follows from its attachments.
func (v *Volume) settleFrom(status string) {
	switch {
	case v.Status != status:
	case len(v.Attachments) > 0:
		v.Status = "in-use"
	default:
		v.Status = "available"
	}
}

func invalidVolume(why string) answer {
	return cinderError(http.StatusBadRequest, "", "Invalid volume: "+why)
}

func usedByNova() answer {
	return cinderError(http.StatusConflict, "", "An attachment that Nova uses can be ended only with a service token.")
}
