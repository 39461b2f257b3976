// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachPersonEndsTheirOwnMaintenance(t *testing.T) { // G3
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	w.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware","name":"n1"}`, asAnn)
	for _, reason := range []string{`{"reason":"repair"}`, `{"reason":""}`} {
		w.want(202, "PUT", "/v1/nodes/n1/maintenance", reason, asAnn, "Ferrite-Batch: 1")
		w.want(202, "PUT", "/v1/nodes/n1/maintenance", reason, asOperator, "Ferrite-Batch: 1")
		w.want(202, "POST", "/v1/x/nodes/n1/maintenance/end", reason, asAnn)

		left := w.want(200, "GET", "/v1/x/nodes/n1/obstacles", "", asAnn).text
		assert.Contains(t, left, `"author":"jörg.b"`, reason)
		assert.NotContains(t, left, `"author":"ann"`, reason)

		w.want(202, "POST", "/v1/x/nodes/n1/maintenance/end", `{"author":"jörg.b",`+reason[1:], asAnn)
		assert.Equal(t, false, w.want(200, "GET", "/v1/nodes/n1", "", asAnn).get("maintenance"), reason)
	}
}

func TestAProjectDoesNotUndoTheSitesMaintenance(t *testing.T) { // G3
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	beta := bearer(w.newToken(asAnn, `"name":"beta","role":"manager","project":"beta"`))
	w.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware","name":"n1","lessee":"beta"}`, asAnn)
	w.want(202, "PUT", "/v1/nodes/n1/maintenance", `{"reason":"technician"}`, asAnn)

	w.want(403, "DELETE", "/v1/nodes/n1/maintenance", "", beta)
	w.want(409, "PUT", "/v1/nodes/n1/states/power", `{"target":"power on"}`, beta)
	w.want(202, "PUT", "/v1/nodes/n1/maintenance", `{"reason":"mine"}`, beta)
	w.want(202, "DELETE", "/v1/nodes/n1/maintenance", "", beta)
	assert.Equal(t, "technician", w.want(200, "GET", "/v1/nodes/n1", "", asAnn).get("maintenance_reason"))

	w.want(202, "DELETE", "/v1/nodes/n1/maintenance", "", asAnn)
	w.want(202, "PUT", "/v1/nodes/n1/states/power", `{"target":"power on"}`, beta)
}
