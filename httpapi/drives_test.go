// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
)

// storedDrive returns the reference and the content of a node's config drive.
func (w *world) storedDrive(name string) (node.Large, any) {
	w.t.Helper()
	key, _ := w.store.Holder("name/" + name)
	n, _ := w.store.Node(key.ID)
	ref, stored := n.StoredDrive()
	require.True(w.t, stored, "the drive is a %T", n.InstanceInfo["configdrive"])
	drive, err := w.store.Large(ref)
	require.NoError(w.t, err)
	return ref, drive
}

func TestPatchKeepsOrEditsAStoredDrive(t *testing.T) {
	w := newWorld(t)
	_, release, err := w.store.Stash(t.Context(), "begins the new formats")
	require.NoError(t, err)
	release()
	user := strings.Repeat("u", 2*persistence.MinLarge)
	a := w.do(http.MethodPost, "/v1/nodes", `{"name":"n","driver":"fake-hardware","instance_info":{"configdrive":{"user_data":"`+user+`"}}}`)
	require.Equal(t, http.StatusCreated, a.StatusCode, a.text)
	want := map[string]any{"user_data": user}
	for _, op := range []string{
		`{"op":"add","path":"/extra/a","value":1}`,
		`{"op":"add","path":"/instance_info/image_source","value":"x"}`,
		`{"op":"replace","path":"/instance_info","value":{"configdrive":"******"}}`,
		`{"op":"replace","path":"/instance_info/configdrive","value":"******"}`,
		`{"op":"add","path":"/instance_info/configdrive/meta_data","value":{}}`,
	} {
		if strings.Contains(op, "meta_data") {
			want["meta_data"] = map[string]any{}
		}
		a := w.do(http.MethodPatch, "/v1/nodes/n", "["+op+"]")
		require.Equal(t, http.StatusOK, a.StatusCode, a.text)
		ref, drive := w.storedDrive("n")
		assert.Equal(t, want, drive, op)
		assert.Contains(t, a.text, `"configdrive":"******"`, op)
		assert.NotContains(t, a.text+w.audit.String(), ref.Key, op)
	}
	ref, _ := w.storedDrive("n")
	a = w.do(http.MethodPatch, "/v1/nodes/n", `[{"op":"remove","path":"/instance_info/configdrive"}]`)
	require.Equal(t, http.StatusOK, a.StatusCode, a.text)
	_, err = w.store.Large(ref)
	require.ErrorIs(t, err, persistence.ErrLargeGone)
}
