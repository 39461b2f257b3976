// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const (
	sampleVolume = "0e6c7a1b-55a1-4a1b-9d70-6f3c1f2a9b03"
	connectorsAt = "/v1/volume/connectors"
	targetsAt    = "/v1/volume/targets"
	ofSampleNode = `"node_uuid":"` + sampleNode + `"`
	aVolume      = `"volume_type":"iscsi","volume_id":"04452bed-5367-4202-8bf5-de4335ac56d2"`
)

// TestVolumesAreIronics: the answers have Ironic's keys and links, and the secrets of a target are not shown.
func TestVolumesAreIronics(t *testing.T) {
	w := newWorld(t).at("1.32")
	w.seed()
	for _, c := range []struct{ path, file, body string }{
		{connectorsAt, "29-volume-connector-at-1.32", `{"uuid":"` + sampleVolume + `","type":"iqn","connector_id":"iqn.2017-05.org.openstack:01:d9a51732c3f",` + ofSampleNode + `}`},
		{targetsAt, "30-volume-target-at-1.32", `{"uuid":"` + sampleVolume + `","boot_index":0,` + aVolume + `,` + ofSampleNode +
			`,"properties":{"auth_method":"CHAP","auth_username":"op","auth_password":"geheim","target_portal":"10.0.0.9:3260"}}`},
	} {
		sample, err := os.ReadFile("testdata/" + c.file + ".json")
		if err != nil {
			t.Fatal(err)
		}
		a := w.want(201, "POST", c.path, c.body)
		if got := a.Header.Get("Location"); got != "http://h:6385"+c.path+"/"+sampleVolume {
			t.Errorf("Location %s", got)
		}
		made, _ := a.get("created_at").(string)
		want := strings.TrimSpace(strings.Replace(string(sample), "2026-03-02T08:15:30.120450+00:00", made, 1))
		for _, got := range []string{a.text, w.want(200, "GET", c.path+"/"+sampleVolume, "").text} {
			if strings.TrimSpace(got) != want {
				t.Errorf(" got %s\nwant %s", got, want)
			}
		}
	}
	for path, below := range map[string]string{"/v1/volume": "volume", "/v1/nodes/rack7-u12/volume": "nodes/" + sampleNode + "/volume"} {
		a := w.want(200, "GET", path, "")
		for key, end := range map[string]string{"links": "/", "connectors": "/connectors", "targets": "/targets"} {
			if l := a.list(key); len(l) != 2 || l[0].(map[string]any)["href"] != "http://h:6385/v1/"+below+end {
				t.Errorf("%s: %s is %v", path, key, l)
			}
		}
	}
	if got := w.want(200, "GET", "/v1", "").list("volume"); len(got) != 2 {
		t.Errorf("the v1 document has volume %v", got)
	}
	if got := w.at("1.31").want(200, "GET", "/v1", "").get("volume"); got != nil {
		t.Errorf("the v1 document at 1.31 has volume %v", got)
	}
}

func TestVolumeLifeCycle(t *testing.T) {
	w := newWorld(t)
	w.seed()
	other := w.create(`{"driver":"fake-hardware","name":"other"}`)
	w.want(201, "POST", connectorsAt, `{"type":"mac","connector_id":"b",`+ofSampleNode+`}`)
	w.want(201, "POST", connectorsAt, `{"type":"mac","connector_id":"a",`+ofSampleNode+`}`)
	w.want(201, "POST", connectorsAt, `{"type":"iqn","connector_id":"a","node_uuid":"`+other+`"}`)
	one, _ := w.want(201, "POST", targetsAt, `{"boot_index":"0",`+aVolume+`,`+ofSampleNode+`,"properties":{"auth_password":"geheim"}}`).get("uuid").(string)
	w.want(201, "POST", targetsAt, `{"boot_index":1,`+aVolume+`,`+ofSampleNode+`}`)
	for path, want := range map[string]string{
		connectorsAt:                                                  "b a a",
		connectorsAt + "?node=rack7-u12":                              "b a",
		connectorsAt + "?limit=1":                                     "b",
		connectorsAt + "?sort_key=type&limit=1":                       "a",
		connectorsAt + "?node=other&detail=true":                      "a",
		connectorsAt + "?fields=connector_id,type":                    "b a a",
		"/v1/nodes/rack7-u12/volume/connectors?sort_key=connector_id": "a b",
	} {
		var got []string
		for _, x := range w.want(200, "GET", path, "").list("connectors") {
			id, _ := x.(map[string]any)["connector_id"].(string)
			got = append(got, id)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v, wanted %s", path, got, want)
		}
	}
	for path, keys := range map[string]string{
		connectorsAt: "connector_id links node_uuid type uuid", targetsAt: "boot_index links node_uuid uuid volume_id volume_type",
		targetsAt + "?detail=true":           "boot_index created_at extra links node_uuid properties updated_at uuid volume_id volume_type",
		"/v1/nodes/rack7-u12/volume/targets": "boot_index links node_uuid uuid volume_id volume_type",
	} {
		envelope := "connectors"
		if strings.Contains(path, "targets") {
			envelope = "targets"
		}
		list := w.at("1.32").want(200, "GET", path, "").list(envelope)
		if got := strings.Join(sorted(list[0].(map[string]any)), " "); got != keys {
			t.Errorf("%s shows %s, wanted %s", path, got, keys)
		}
	}
	a := w.want(200, "PATCH", targetsAt+"/"+one, `[{"op":"replace","path":"/boot_index","value":7},{"op":"add","path":"/extra/a","value":"b"},{"op":"add","path":"/properties/target_lun","value":1}]`)
	if a.get("boot_index") != 7.0 || a.get("updated_at") == nil || strings.Contains(a.text, "geheim") {
		t.Errorf("patched: %s", a.text)
	}
	if x, _ := persistence.One[inventory.VolumeTarget](w.store, one); x.Properties["auth_password"] != "geheim" || x.Properties["target_lun"] != 1.0 {
		t.Errorf("stored: %v", x.Properties)
	}
	w.want(204, "DELETE", targetsAt+"/"+one, "")
	w.want(404, "GET", targetsAt+"/"+one, "")
}

func TestVolumeRefusals(t *testing.T) {
	w := newWorld(t)
	w.seed()
	w.want(201, "POST", connectorsAt, `{"uuid":"`+sampleVolume+`","type":"mac","connector_id":"a/b",`+ofSampleNode+`}`)
	second, _ := w.want(201, "POST", connectorsAt, `{"type":"mac","connector_id":"c",`+ofSampleNode+`}`).get("uuid").(string)
	w.want(201, "POST", targetsAt, `{"uuid":"`+sampleVolume+`","boot_index":0,`+aVolume+`,`+ofSampleNode+`}`)
	type row struct {
		method, path, body string
		status             int
		text               string
	}
	refused := func(rows []row) {
		t.Helper()
		for _, c := range rows {
			if a := w.want(c.status, c.method, c.path, c.body); !strings.Contains(a.fault(t)["faultstring"].(string), c.text) {
				t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
			}
		}
	}
	refused([]row{
		{"POST", connectorsAt, `{"type":"mac","connector_id":"a/b",` + ofSampleNode + `}`, 409, "A volume connector with type mac and connector ID a/b already exists."},
		{"PATCH", connectorsAt + "/" + second, `[{"op":"replace","path":"/connector_id","value":"a/b"}]`, 409, "with type mac and connector ID a/b already exists."},
		{"POST", connectorsAt, `{"uuid":"` + sampleVolume + `","type":"mac","connector_id":"d",` + ofSampleNode + `}`, 409, "A volume connector with UUID " + sampleVolume + " already exists."},
		{"POST", connectorsAt, `{"type":"mac",` + ofSampleNode + `}`, 400, "'connector_id' is a required property"},
		{"POST", connectorsAt, `{"connector_id":"a",` + ofSampleNode + `}`, 400, "'type' is a required property"},
		{"POST", connectorsAt, `{"type":"mac","connector_id":"a"}`, 400, "'node_uuid' is a required property"},
		{"POST", connectorsAt, `{"type":"mac","connector_id":"d","node_uuid":"` + nobodysID + `"}`, 400, "Node " + nobodysID + " could not be found."},
		{"POST", connectorsAt, `{"type":"mac","connector_id":"d","node_uuid":"rack7-u12"}`, 400, "Expected a UUID"},
		{"POST", connectorsAt, `{"type":"mac","connector_id":"d","volume_id":"x",` + ofSampleNode + `}`, 400, "'volume_id' was unexpected"},
		{"PATCH", connectorsAt + "/" + second, `[{"op":"remove","path":"/node_uuid"}]`, 400, "node_uuid is a required property"},
		{"PATCH", connectorsAt + "/" + second, `[{"op":"replace","path":"/uuid","value":"` + nobodysID + `"}]`, 400, "Cannot patch /uuid"},
		{"GET", connectorsAt + "/" + nobodysID, "", 404, "Volume connector " + nobodysID + " could not be found."},
		{"GET", connectorsAt + "/mac", "", 400, "Expected a UUID"},
		{"GET", connectorsAt + "?node=nobody", "", 404, "Node nobody could not be found."},
		{"GET", connectorsAt + "?detail=true&fields=type", "", 400, "Can not specify ?detail=True and fields"},
		{"GET", connectorsAt + "?sort_key=extra", "", 400, "invalid field for sorting"},
		{"POST", targetsAt, `{"boot_index":0,` + aVolume + `,` + ofSampleNode + `}`, 409, "A volume target with boot index 0 for the same node"},
		{"POST", targetsAt, `{` + aVolume + `,` + ofSampleNode + `}`, 400, "'boot_index' is a required property"},
		{"POST", targetsAt, `{"boot_index":1.5,` + aVolume + `,` + ofSampleNode + `}`, 400, "boot_index: wanted a whole number of 32 bits, found 1.5"},
		{"DELETE", targetsAt + "/" + nobodysID, "", 404, "Volume target " + nobodysID + " could not be found."},
		{"GET", targetsAt + "?sort_key=properties", "", 400, "invalid field for sorting"},
	})
	n, _ := w.store.Node(sampleNode)
	running := n.Clone()
	running.PowerState, running.ProvisionState = node.PowerOn, node.Active
	w.rewrite(running)
	refused([]row{
		{"PATCH", connectorsAt + "/" + second, `[{"op":"replace","path":"/type","value":"ip"}]`, 400, `The requested action "volume connector update" can not be performed on node "` + sampleNode + `" while it is in state "power on"`},
		{"DELETE", targetsAt + "/" + sampleVolume, "", 400, `The requested action "volume target deletion" can not be performed`},
	})
	w.want(201, "POST", targetsAt, `{"boot_index":9,`+aVolume+`,`+ofSampleNode+`}`) // a new target is not in use
	known := running.Clone()
	known.ProvisionState = node.Manageable
	w.rewrite(known)
	w.want(204, "DELETE", targetsAt+"/"+sampleVolume, "")
	known = known.Clone()
	known.Intent = &node.Intent{Verb: node.VerbPower, Owner: node.Owner{Name: "cond-a"}}
	w.rewrite(known)
	refused([]row{{"DELETE", connectorsAt + "/" + second, "", 409, "is locked by host cond-a"}})
	for _, method := range []string{"GET", "POST"} { // hidden before 1.32
		if a := w.at("1.31").want(404, method, targetsAt, "{}"); !strings.Contains(a.text, "Resource could not be found.") {
			t.Errorf("%s at 1.31: %s", method, a.text)
		}
	}
}

func (hardware) CheckVolume(context.Context, *node.Node, string, string) error { return nil }

// volumeService is hardware with a storage driver. Each project owns the volume that has its ID.
type volumeService struct{ hardware }

func (h volumeService) Drivers() node.Drivers {
	all := maps.Clone(h.hardware.Drivers())
	all["volumes"] = &node.Skills{Volumes: true}
	return all
}

func (volumeService) CheckVolume(_ context.Context, _ *node.Node, id, project string) error {
	if id != project {
		return &node.Error{Kind: node.Invalid, Text: "foreign volume"}
	}
	return nil
}

func TestAProjectNamesOnlyItsOwnVolumes(t *testing.T) {
	c := newCloud(t, func(cfg *httpapi.Config) { cfg.Hardware = volumeService{} })
	c.rewrite(sharedID, func(n *node.Node) { n.PowerState = node.PowerOff })
	target := func(volume string) string {
		return fmt.Sprintf(`{"uuid":%q,"node_uuid":%q,"volume_type":"iscsi","boot_index":1,"volume_id":%q}`, sampleVolume, sharedID, volume)
	}
	project := func() string {
		x, _ := persistence.One[inventory.VolumeTarget](c.store, sampleVolume)
		return x.Project
	}
	at := targetsAt + "/" + sampleVolume
	c.want(403, "POST", targetsAt, target("red-id"), c.as("reader@blue"))
	require.Contains(t, c.want(400, "POST", targetsAt, target("red-id"), c.as("admin@blue")).text, "foreign volume")
	require.NotContains(t, c.want(201, "POST", targetsAt, target("blue-id"), c.as("admin@blue")).text, "project")
	require.Equal(t, "blue-id", project())
	c.want(400, "PATCH", at, setField("volume_id", `"red-id"`), c.as("admin@blue"))
	c.want(400, "PATCH", at, setField("project", `""`), c.as("admin@blue"))

	c.want(200, "PATCH", at, setField("volume_id", `"red-id"`), c.as(sysAdmin))
	c.want(200, "PATCH", at, setField("extra/note", `"x"`), c.as("admin@blue"))
	require.Empty(t, project())
	c.want(200, "PATCH", at, setField("volume_id", `"green-id"`), c.as("admin@green"))
	require.Equal(t, "green-id", project())
}
