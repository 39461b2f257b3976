// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const (
	secretURL = "http://u:hush@files.example/disk.raw?v=2&temp_url_sig=hush"
	maskedURL = "http://******@files.example/disk.raw?v=2&temp_url_sig=******"
)

func TestOnlyThoseWhoMayWriteAFieldSeeItsURLSecrets(t *testing.T) { // L3
	t.Parallel()
	c := newCloud(t)
	writers := map[string][]string{
		"instance_info/image_source": {"member@system", "member@blue", "manager@green"},
		"driver_info/deploy_kernel":  {"member@system", "member@blue"},
		"driver_info/snmp_community": {"member@system", "member@blue"},
		"properties/firmware":        {"member@system", "member@blue"},
		"extra/console":              {"member@system", "member@blue", "manager@green", "member@green"},
		"description":                {"member@system", "member@blue", "manager@green", "member@green"},
	}
	for path := range writers {
		c.want(200, "PATCH", "/v1/nodes/shared", setField(path, `"`+secretURL+`"`), c.as(sysAdmin))
	}
	for path, allowed := range writers {
		field, key, _ := strings.Cut(path, "/")
		// Writers come first: what is cached for them must not reach the others.
		for _, user := range []string{"member@system", "member@blue", "manager@green", "member@green", "reader@system", "reader@blue", "reader@green"} {
			sees := strings.Contains(fmt.Sprint(allowed), user)
			for _, a := range []map[string]any{
				c.want(200, "GET", "/v1/nodes/shared", "", c.as(user)).object(),
				c.want(200, "GET", "/v1/nodes/detail", "", c.as(user)).list("nodes")[0].(map[string]any),
			} {
				value := a[field]
				if object, ok := value.(map[string]any); ok {
					value = object[key]
				}
				assert.Equal(t, sees, value == secretURL, "%s reads %s as %v", user, path, value)
			}
			fleet := c.want(200, "GET", "/v1/x/fleet?fields="+strings.Replace(path, "/", ".", 1), "", c.as(user)).text
			assert.Equal(t, sees, strings.Contains(fleet, "hush"), "%s reads %s in %s", user, path, fleet)
		}
	}
	assert.Equal(t, maskedURL, c.want(200, "GET", "/v1/nodes/shared", "", c.as("reader@system")).get("description"))
	for _, query := range []string{"description_contains=hush", "selector=" + url.QueryEscape("extra.console=*hush*"), "selector=" + url.QueryEscape("description=*hush*")} {
		assert.Empty(t, c.want(200, "GET", "/v1/nodes?"+query, "", c.as("reader@system"), "Ferrite-Extensions: 1").list("nodes"), query)
	}
	for _, path := range []string{"ports/shared", "portgroups/shared", "allocations/shared", "runbooks/shared"} {
		assert.Contains(t, c.want(200, "PATCH", "/v1/"+path, setField("extra/u", `"`+secretURL+`"`), c.as("member@system")).text, secretURL)
		assert.Contains(t, c.want(200, "GET", "/v1/"+path, "", c.as("reader@blue")).text, maskedURL)
	}
}

func TestAReadersWatchDoesNotShareAnAdminsMessages(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	q := sdk.WatchQuery{FleetQuery: sdk.FleetQuery{Fields: []string{"instance_info.image_source"}}}
	admin, reader := c.watch(q, sdk.WithToken(c.keystone.Token(sysAdmin))), c.watch(q, sdk.WithToken(c.keystone.Token("reader@system")))
	c.want(200, "PATCH", "/v1/nodes/shared", setField("instance_info/image_source", `"`+secretURL+`"`), c.as(sysAdmin))
	assert.Equal(t, secretURL, takeChanges(admin, 1)[0].Fields["instance_info.image_source"])
	assert.Equal(t, maskedURL, takeChanges(reader, 1)[0].Fields["instance_info.image_source"])
}

func firmwareStep(url, rank string) string {
	return fmt.Sprintf(`{"interface":"firmware","step":"update","args":{"settings":[{"component":"bios","url":%q}]},%q:1}`, url, rank)
}

func TestTheAuthorOfAStepReadsBackWhatLooksLikeNoSecret(t *testing.T) {
	t.Parallel()
	const plain = "http://files.example/b.bin?v=2&build=0123456789abcdef"
	newCloud(t, trustsProjects).expect([]exchange{
		{sysAdmin, "POST deploy_templates", `{"name":"CUSTOM_A","steps":[` + firmwareStep(plain, "priority") + `]}`, 201, plain},
		{sysAdmin, "GET deploy_templates/CUSTOM_A", "", 200, plain},
		{"member@system", "GET deploy_templates/CUSTOM_A", "", 200, "b.bin?******"},
		{"manager@blue", "PATCH runbooks/shared", setField("steps", "["+firmwareStep(secretURL, "order")+"]"), 200, maskedURL},
	}...)
}

func TestAMaskThatIsWrittenBackKeepsItsSecret(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	writeBack := func(path, field, reader string, edit func(any) any) {
		value, err := json.Marshal(edit(c.want(200, "GET", "/v1/"+path, "", c.as(reader)).get(field)))
		require.NoError(t, err)
		require.NotContains(t, string(value), "hush")
		c.want(200, "PATCH", "/v1/"+path, setField(field, string(value)), c.as(sysAdmin))
	}
	c.want(200, "PATCH", "/v1/nodes/shared", setField("driver_info", `{"ipmi_password":"hush","kept":"`+secretURL+`","moved":"`+secretURL+`"}`), c.as(sysAdmin))
	elsewhere := strings.Replace(maskedURL, "files", "other", 1)
	writeBack("nodes/shared", "driver_info", "reader@system", func(v any) any {
		v.(map[string]any)["moved"] = elsewhere
		return v
	})
	n, _ := c.store.Node(sharedID)
	assert.Equal(t, map[string]any{"ipmi_password": "hush", "kept": secretURL, "moved": elsewhere}, n.DriverInfo)

	const bios = `{"interface":"bios","step":"apply_configuration","order":2,"args":{"settings":[
{"name":"UserPassword","value":"hush-user"},{"name":"AdminPassword","value":"hush-admin"}]}}`
	c.want(200, "PATCH", "/v1/runbooks/shared", setField("steps", "["+firmwareStep(secretURL, "order")+","+bios+"]"), c.as(sysAdmin))
	writeBack("runbooks/shared", "steps", sysAdmin, func(v any) any {
		steps := v.([]any)
		args := steps[1].(map[string]any)["args"].(map[string]any)
		args["settings"] = args["settings"].([]any)[1:]
		return []any{steps[1], steps[0]}
	})
	book, _ := c.store.Get(persistence.Key{Kind: persistence.KindRunbook, ID: sharedID})
	assert.Contains(t, fmt.Sprint(book.Value), secretURL)
	assert.Contains(t, fmt.Sprint(book.Value), "name:AdminPassword value:hush-admin", "a setting that has moved keeps its own password")
}

func TestAProjectNamesOnlyListedHosts(t *testing.T) {
	t.Parallel()
	const setting, good, bad = "project_url_hosts", "http://files.example/a", "http://other.example/a"
	set := func(path, url string) string { return setField(path, `"`+url+`"`) }
	const provision = "PUT nodes/shared/states/provision"
	step := `[{"interface":"firmware","step":"update","args":{"settings":[{"component":"bios","url":"` + bad + `"}]}}]`
	newCloud(t).expect(exchange{"member@blue", "PATCH nodes/shared", set("instance_info/image_source", bad), 403, setting + ", which is empty"})
	newCloud(t, trustsProjects).expect(exchange{"member@blue", "PATCH nodes/shared", set("instance_info/image_source", bad), 200, ""})
	newCloud(t, guarded(func(g *httpapi.Guards) { g.URLHosts = []string{"files.example"} })).expect([]exchange{
		{"admin@blue", "POST nodes", `{"driver":"ipmi","driver_info":{"deploy_kernel":"` + bad + `"}}`, 403, setting},
		{"member@blue", "PATCH nodes/shared", set("driver_info/bootloader", bad), 403, "driver_info.bootloader"},
		{"manager@green", "PATCH nodes/shared", set("instance_info/image_checksum", bad), 403, setting},
		{"manager@green", "PATCH nodes/shared", set("instance_info/image_source", good), 200, ""},
		{"member@blue", "PATCH nodes/shared", set("extra/wiki", bad), 200, ""},
		{"member@blue", provision, `{"target":"active","configdrive":"` + bad + `"}`, 403, "configdrive"},
		{"member@blue", provision, `{"target":"clean","clean_steps":` + step + `}`, 403, "step firmware.update"},
		{"member@blue", provision, `{"target":"service","service_steps":` + step + `}`, 403, setting},
		{"member@blue", "POST nodes/shared/vmedia", `{"device_type":"cdrom","image_url":"` + bad + `"}`, 403, setting},
		{"manager@blue", "POST runbooks", `{"name":"new","steps":[` + firmwareStep(bad, "order") + `]}`, 403, setting},
		{"manager@blue", "PATCH runbooks/shared", setField("steps/0", firmwareStep(bad, "order")), 403, setting},
		// What is stored stays, and other fields can be changed; but a project does not deploy or run it.
		{sysAdmin, "PATCH nodes/shared", set("instance_info/image_source", bad), 200, ""},
		{sysAdmin, "PATCH runbooks/shared", setField("steps/0", firmwareStep(bad, "order")), 200, ""},
		{"member@blue", "PATCH nodes/shared", setField("instance_info/root_gb", "1"), 200, ""},
		{"manager@blue", "PATCH runbooks/shared", setField("extra/a", "1"), 200, ""},
		{"member@blue", provision, `{"target":"active"}`, 403, "instance_info.image_source"},
		{"manager@blue", provision, `{"target":"clean","runbook":"shared"}`, 403, setting},
	}...)
}

func TestAProjectsJobNamesOnlyListedHosts(t *testing.T) { // J4
	t.Parallel()
	c := newCloud(t, withJobs, guarded(func(g *httpapi.Guards) { g.URLHosts = []string{"files.example"} }))
	for _, row := range []struct{ action, body string }{
		{`"verb":"patch","patch":` + setField("extra/a", "1"), setField("driver_info/deploy_kernel", `"http://other.example/k"`)},
		{`"verb":"provision","target":"active"`, `{"target":"active","configdrive":"http://other.example/d"}`},
	} {
		id := c.want(202, "POST", "/v1/x/bulk", `{"selector":"shared",`+row.action+`}`, c.as("member@blue")).get("uuid")
		job, _ := c.store.Get(persistence.Key{Kind: persistence.KindJob, ID: fmt.Sprint(id)})
		status, refusal := c.api.SendJobRequest(t.Context(), job.Value.(*inventory.Job), row.body, inventory.JobTarget{UUID: sharedID}, node.Ticket{})
		assert.Equal(t, 403, status)
		assert.Contains(t, refusal.Text, "project_url_hosts")
	}
}

func TestWithoutListedHostsAProjectUsesOnlyNamedImages(t *testing.T) {
	t.Parallel()
	const url = "http://127.0.0.1:1/os.raw"
	c := newImageCloud(t)
	c.want(201, "POST", "/v1/x/images", `{"name":"web","url":"`+url+`","checksum":"`+strings.Repeat("a", 64)+`"}`, c.as(sysAdmin))
	c.expect([]exchange{
		{"member@blue", "PATCH nodes/shared", setField("instance_info/image_source", `"`+url+`"`), 200, ""},
		{"member@blue", "PATCH nodes/shared", setField("instance_info/image_source", `"`+url+`2"`), 403, "ferrite image list"},
	}...)
}
