// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/persistence"
)

func TestStepSecretsAreMaskedAndSurviveAPatch(t *testing.T) {
	w, _ := withChassis(t)
	for _, row := range []struct {
		path, rank string
		kind       persistence.Kind
	}{{"/v1/runbooks", "order", persistence.KindRunbook}, {"/v1/deploy_templates", "priority", persistence.KindTemplate}} {
		created := w.want(201, "POST", row.path, `{"name":"CUSTOM_A","steps":[{"interface":"bios","step":"s","args":{"password":"hunter2"},"`+row.rank+`":1}]}`)
		patched := w.want(200, "PATCH", row.path+"/CUSTOM_A", `[{"op":"add","path":"/steps/0/args/user","value":"root"}]`)
		for _, a := range []answer{created, patched, w.want(200, "GET", row.path+"?detail=true", "")} {
			assert.Contains(t, a.text, `"password":"******"`)
		}
		stored, _ := w.store.Get(persistence.Key{Kind: row.kind, ID: created.get("uuid").(string)})
		assert.Contains(t, fmt.Sprint(stored.Value), "password:hunter2 user:root")
	}
}
