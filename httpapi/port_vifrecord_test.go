// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRecordedVIFsReplaceThoseOfAnEnrolledNode(t *testing.T) {
	w := newWorld(t)
	id := w.create(`{"driver":"fake-hardware","name":"n1","network_interface":"flat"}`)
	port, _ := w.want(201, "POST", "/v1/ports", `{"node_uuid":"`+id+`","address":"52:54:00:00:07:01"}`).get("uuid").(string)
	group, _ := w.want(201, "POST", "/v1/portgroups", `{"node_uuid":"`+id+`"}`).get("uuid").(string)
	const record, list = "/v1/x/nodes/n1/vifs", "/v1/nodes/n1/vifs"
	for _, c := range []struct{ vifs, want string }{
		{`"` + port + `":"blue","` + group + `":"red"`, `{"id":"blue"},{"id":"red"}`},
		{`"` + port + `":"red","` + group + `":"blue"`, `{"id":"red"},{"id":"blue"}`},
		{`"` + group + `":"blue"`, `{"id":"blue"}`},
	} {
		w.want(204, "PUT", record, `{"vifs":{`+c.vifs+`}}`)
		assert.JSONEq(t, `{"vifs":[`+c.want+`]}`, w.want(200, "GET", list, "").text)
	}
	for body, want := range map[string]string{
		`{"vifs":[]}`:                                           "Wanted only",
		`{"vifs":{"` + port + `":7}}`:                           "wanted an ID of 1 to 255 bytes, found 7",
		`{"vifs":{"` + id + `":"red"}}`:                         "has no port or port group",
		`{"vifs":{"` + port + `":"red","` + group + `":"red"}}`: "wanted one place",
	} {
		assert.Contains(t, w.want(400, "PUT", record, body).text, want)
	}
	w.want(202, "PUT", "/v1/nodes/n1/states/provision", `{"target":"manage"}`)
	assert.Contains(t, w.want(409, "PUT", record, `{"vifs":{}}`).text, "Cannot record the VIFs")
	assert.JSONEq(t, `{"vifs":[{"id":"blue"}]}`, w.want(200, "GET", list, "").text)
}
