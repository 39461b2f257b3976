// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"
)

func TestEventsOfOtherServices(t *testing.T) {
	w := newWorld(t)
	const all = `"port_id":"` + samplePort + `","mac_address":"52:54:00:12:34:56","status":"ACTIVE"`
	for _, more := range []string{"", `,"device_id":null,"binding:vnic_type":"baremetal"`} {
		if a := w.at("1.54").want(204, "POST", "/v1/events", `{"events":[{"event":"network.bind_port",`+all+more+`}]}`); a.text != "" {
			t.Errorf("answered %s", a.text)
		}
	}
	for body, want := range map[string]string{
		`{}`:            "wanted an object with 'events' alone",
		`{"events":[]}`: "at least one event",
		`{"events":[{"event":"network.bind_port",` + all + `}],"more":1}`: "'events' alone",
		`{"events":["x"]}`: "wanted an object, found x",
		`{"events":[{"event":"network.new_port",` + all + `}]}`:                                                  "event: wanted one of network.bind_port, network.unbind_port, network.delete_port, found network.new_port",
		`{"events":[{"event":"network.bind_port","port_id":"` + samplePort + `","status":"ACTIVE"}]}`:            "'mac_address' is a required property",
		`{"events":[{"event":"network.bind_port",` + all + `,"more":1}]}`:                                        "'more' was unexpected",
		`{"events":[{"event":"network.bind_port",` + all + `,"device_id":"x"}]}`:                                 "device_id: Expected a UUID but received x",
		`{"events":[{"event":"network.bind_port","port_id":"` + samplePort + `","status":1,"mac_address":"x"}]}`: "Expected a MAC address",
	} {
		if a := w.want(400, "POST", "/v1/events", body); !strings.Contains(a.fault(t)["faultstring"].(string), want) {
			t.Errorf("%s: %s; wanted %q", body, a.text, want)
		}
	}
	w.at("1.53").want(404, "POST", "/v1/events", `{}`)
	w.want(405, "GET", "/v1/events", "")
	if got := w.want(200, "GET", "/v1", "").list("events"); len(got) != 2 {
		t.Errorf("the v1 document has events %v", got)
	}
}
