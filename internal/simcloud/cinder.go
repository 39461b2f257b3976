// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

// cinder is the state of the volume service.
type cinder struct{}

func (c *Cloud) newCinder() *service {
	c.cinder = cinder{}
	return &service{name: Cinder, kind: "block-storage", aliases: []string{"volumev3"}, version: "v3", scoped: true, refuse: cinderError}
}

func cinderError(status int, _, message string) answer {
	name := map[int]string{400: "badRequest", 403: "forbidden", 404: "itemNotFound", 405: "badMethod", 409: "conflictingRequest", 503: "serviceUnavailable"}[status]
	if name == "" {
		name = "computeFault"
	}
	return reply(status, object{name: object{"code": status, "message": message}})
}
