// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"
)

func TestVirtualMediaIsDetachedAsEachClientAsks(t *testing.T) {
	w := newWorld(t)
	path := "/v1/nodes/" + w.create(`{"driver":"fake-hardware"}`) + "/vmedia"
	for _, c := range []struct{ suffix, body, left string }{
		{"", "", ""},
		{"/cdrom", "", "disk floppy"},
		{"?device_types=cdrom,disk", "", "floppy"},
		{"?device_types=CDROM&device_types=floppy", "", "disk"},
		{"", `{"device_types":["disk"]}`, "cdrom floppy"},
		{"", `{"device_types":null}`, ""},
	} {
		for _, device := range []string{"cdrom", "disk", "floppy"} {
			w.want(204, "POST", path, `{"device_type":"`+device+`","image_url":"http://images.example/`+device+`"}`)
		}
		w.want(204, "DELETE", path+c.suffix, c.body)
		var left []string
		for _, item := range w.want(200, "GET", path, "").body.([]any) {
			if slot := item.(map[string]any); slot["inserted"].(bool) {
				left = append(left, strings.TrimPrefix(slot["image"].(string), "http://images.example/"))
			}
		}
		if got := strings.Join(left, " "); got != c.left {
			t.Errorf("DELETE %s %s leaves %q, wanted %q", c.suffix, c.body, got, c.left)
		}
	}
}

func TestVirtualMediaHidesSecrets(t *testing.T) {
	w := newWorld(t)
	path := "/v1/nodes/" + w.create(`{"driver":"fake-hardware"}`)
	w.want(204, "POST", path+"/vmedia", `{"device_type":"cdrom","image_url":"cifs://op:hunter2@images.example/a.iso?sig=hunter2"}`)
	shown := w.want(200, "GET", path, "").text + w.want(200, "GET", path+"/vmedia", "").text + w.audit.String() +
		w.want(400, "POST", path+"/vmedia", `{"device_type":"cdrom","image_url":"ftp://op:hunter2@images.example/b.iso"}`).text
	if strings.Contains(shown, "hunter2") || !strings.Contains(shown, "images.example/a.iso") {
		t.Errorf("wanted the image without its secrets, found %s", shown)
	}
}

func TestManagementRefusesBadInput(t *testing.T) {
	w := newWorld(t)
	path := "/v1/nodes/" + w.create(`{"driver":"fake-hardware"}`)
	for _, c := range []struct{ method, path, body, text string }{
		{"POST", "/vmedia", `{"device_type":"cdrom"}`, "Missing mandatory parameter: image_url"},
		{"POST", "/vmedia", `{"device_type":"tape"}`, "cdrom, disk, floppy, found tape"},
		{"POST", "/vmedia", `{"device_type":"disk","image_url":"file:///a.iso"}`, "one of the schemes"},
		{"POST", "/vmedia", `{"device_type":"disk","image_url":"http://images.example/a","image_download_source":"x"}`, "http, local, swift"},
		{"DELETE", "/vmedia", `{"device_types":7}`, "found 7"},
		{"DELETE", "/vmedia?device_types=tape", "", "found tape"},
		{"PUT", "/management/indicators/led@system", `{}`, "Missing mandatory parameter: state"},
		{"PUT", "/management/indicators/led@system", `{"state":"red"}`, "on, off, blinking"},
		{"GET", "/management/indicators/x@system", "", "has no indicator"},
		{"GET", "/firmware?fields=x", "", "not a valid field"},
	} {
		if a := w.want(400, c.method, path+c.path, c.body); !strings.Contains(a.text, c.text) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
}
