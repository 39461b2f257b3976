// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// TestBIOSIsIronics: the list is the sample (spec samples/25), one setting is keyed by its name, and older requests see less.
func TestBIOSIsIronics(t *testing.T) {
	w := newWorld(t)
	w.seed()
	sample, err := os.ReadFile("testdata/25-bios-list-at-1.74-detail.json")
	if err != nil {
		t.Fatal(err)
	}
	no := false
	w.put(persistence.KindBIOS, sampleNode, &inventory.BIOS{UUID: sampleNode, Settings: []node.BIOSSetting{
		{Name: "ProcTurbo", Value: "Enabled", Type: "Enumeration", Allowed: []string{"Enabled", "Disabled"}, ReadOnly: &no, CreatedAt: sampleMade},
	}})
	const bios = "/v1/nodes/rack7-u12/bios"
	list := strings.TrimSpace(string(sample))
	one := `{"ProcTurbo":` + strings.TrimSuffix(strings.TrimPrefix(list, `{"bios":[`), `]}`) + `}`
	short := `{"bios":[{"created_at":"2026-03-02T08:15:30.120450+00:00","updated_at":null,"name":"ProcTurbo","value":"Enabled","links":` + list[strings.Index(list, `"links":`)+len(`"links":`):]
	for _, c := range []struct{ minor, path, want string }{
		{"1.74", bios + "?detail=true", list},
		{"1.74", bios + "/ProcTurbo", one},
		{"1.40", bios, short},
		{"1.74", bios, short},
		{"1.74", bios + "?fields=name", `{"bios":[{"name":"ProcTurbo","links":` + list[strings.Index(list, `"links":`)+len(`"links":`):]},
	} {
		if got := strings.TrimSpace(w.at(c.minor).want(200, "GET", c.path, "").text); got != c.want {
			t.Errorf("%s at %s:\n got %s\nwant %s", c.path, c.minor, got, c.want)
		}
	}
	for _, c := range []struct {
		minor, path string
		status      int
		text        string
	}{
		{"1.73", bios + "?fields=name", 406, "1.74"},
		{"1.73", bios + "?detail=true", 400, "1.74"},
		{"1.115", bios + "?detail=true&fields=name", 400, "Can not specify"},
		{"1.115", bios + "?fields=colour", 400, "Field colour is not a valid field."},
		{"1.115", bios + "/ProcSpeed", 404, "doesn't have a BIOS setting 'ProcSpeed'"},
	} {
		if a := w.at(c.minor).want(c.status, "GET", c.path, ""); !strings.Contains(a.text, c.text) {
			t.Errorf("%s at %s: %s", c.path, c.minor, a.text)
		}
	}
	w.at("1.39").want(404, "GET", bios, "")
}
