// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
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

// countedDrives counts the drives that are stashed.
type countedDrives struct {
	persistence.Store
	stashed atomic.Int32
}

func (d *countedDrives) Stash(ctx context.Context, v any) (node.Large, func(), error) {
	d.stashed.Add(1)
	return d.Store.Stash(ctx, v)
}

// driveWorld has an available node n.
func driveWorld(t *testing.T, drives *countedDrives, change ...func(*httpapi.Config)) *world {
	w := newWorld(t, append(change, func(c *httpapi.Config) { drives.Store, c.Store = c.Store, drives })...)
	w.minor = "1.10"
	w.want(http.StatusCreated, http.MethodPost, "/v1/nodes", `{"name":"n","driver":"fake-hardware"}`)
	w.minor = "1.115"
	return w
}

const provisionN = "/v1/nodes/n/states/provision"

func deployWith(drive string) string { return `{"target":"active","configdrive":"` + drive + `"}` }

func TestALargeDriveIsStoredAheadOfItsDeployment(t *testing.T) {
	drive := strings.Repeat("AAAA", 800<<10)
	body := deployWith(drive)
	for _, framed := range []string{
		fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(body), body),
		fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", len(body), body),
	} {
		w := driveWorld(t, &countedDrives{})
		a := w.raw("PUT " + provisionN + " HTTP/1.1\r\nHost: h\r\nX-OpenStack-Ironic-API-Version: 1.115\r\n" + framed)
		require.Equal(t, http.StatusAccepted, a.StatusCode, a.text)
		ref, got := w.storedDrive("n")
		assert.Equal(t, len(drive), strings.Count(got.(string), "A"))
		assert.NotContains(t, w.audit.String(), ref.Key)
		w.want(http.StatusBadRequest, http.MethodPatch, "/v1/nodes/n", `[{"op":"add","path":"/instance_info/configdrive/a","value":1}]`)
	}
}

func TestARefusedDeploymentStoresNoDrive(t *testing.T) {
	drives, drive := &countedDrives{}, strings.Repeat("AAAA", 300<<10)
	w := driveWorld(t, drives)
	w.want(http.StatusBadRequest, http.MethodPut, provisionN, `{"target":"rebuild","configdrive":"`+drive+`"}`)
	w.want(http.StatusBadRequest, http.MethodPut, provisionN, deployWith(drive+"!"))
	w.want(http.StatusBadRequest, http.MethodPut, provisionN, deployWith(drive[:1022]+"=="+drive))
	w.want(http.StatusNotFound, http.MethodPut, "/v1/nodes/absent/states/provision", deployWith(drive))
	w.want(http.StatusRequestEntityTooLarge, http.MethodPut, provisionN, `{"target":"rescue","rescue_password":"`+drive+`"}`)
	assert.Zero(t, drives.stashed.Load())
}

func TestALargeBodyIsNotAwaitedFromAStranger(t *testing.T) {
	w := newWorld(t, func(c *httpapi.Config) { c.Limits.BodyTimeout = time.Hour })
	a := w.raw("PUT " + provisionN + " HTTP/1.1\r\nHost: h\r\nOrigin: http://other.example\r\nContent-Length: 50000000\r\n\r\n{")
	assert.Equal(t, http.StatusForbidden, a.StatusCode, a.text)
	assert.True(t, a.Close)
}

func TestAStalledUploadGivesItsRoomBack(t *testing.T) {
	w := driveWorld(t, &countedDrives{}, func(c *httpapi.Config) { c.Limits.BodyTimeout = 200 * time.Millisecond })
	address := w.real()
	for range 2 { // together they exceed a share
		k := dial(t, address)
		_, err := fmt.Fprintf(k, "PUT %s HTTP/1.1\r\nHost: h\r\nContent-Length: 90000000\r\n\r\n{", provisionN)
		require.NoError(t, err)
		status, text, _ := k.next()
		assert.Equal(t, http.StatusRequestTimeout, status, text)
	}
}

func TestAPatchThatRepeatsAStoredDriveKeepsTheVersion(t *testing.T) {
	w := driveWorld(t, &countedDrives{})
	drive := `{"user_data":"` + strings.Repeat("u", 2*persistence.MinLarge) + `","meta_data":{"a":1}}`
	w.want(http.StatusAccepted, http.MethodPut, provisionN, `{"target":"active","configdrive":`+drive+`}`)
	w.storedDrive("n")
	version := func() string { return w.want(http.StatusOK, http.MethodGet, "/v1/nodes/n", "").Header.Get("ETag") }
	patch := func(path, value string) string {
		w.want(http.StatusOK, http.MethodPatch, "/v1/nodes/n", `[{"op":"add","path":"/instance_info/configdrive`+path+`","value":`+value+`}]`)
		return version()
	}
	before := version()
	assert.Equal(t, before, patch("", drive))
	assert.Equal(t, before, patch("/meta_data/a", "1"))
	assert.NotEqual(t, before, patch("/meta_data/a", "2"))
}

// withFailingDrive makes the check of a config drive fail.
func withFailingDrive(busy bool) func(*httpapi.Config) {
	return withFiles(false, func() error { return node.DriveError{Err: errors.New("the drive has failed its check"), Busy: busy} })
}

func TestABadDriveIsReportedAfterTheOwnersRefusal(t *testing.T) {
	drives, drive := &countedDrives{}, strings.Repeat("AAAA", 1<<10)
	w := driveWorld(t, drives, withFailingDrive(false))
	a := w.want(http.StatusBadRequest, http.MethodPut, provisionN, `{"target":"rebuild","configdrive":"`+drive+`"}`)
	assert.Contains(t, a.text, "while it is in state")
	a = w.want(http.StatusBadRequest, http.MethodPut, provisionN, deployWith(drive))
	assert.Contains(t, a.text, "the drive has failed its check")
	assert.Zero(t, drives.stashed.Load())
	assert.Equal(t, "available", w.want(http.StatusOK, http.MethodGet, "/v1/nodes/n", "").get("provision_state"))
}

func TestABusyConductorDoesNotBlameTheDrive(t *testing.T) {
	w := driveWorld(t, &countedDrives{}, withFailingDrive(true))
	a := w.want(http.StatusServiceUnavailable, http.MethodPut, provisionN, `{"target":"active"}`)
	assert.NotEmpty(t, a.Header.Get("Ferrite-Unchanged"), "a client may repeat the request")
}

func TestALockedNodeIsWaitedForOnceWithADriveOfAnySize(t *testing.T) {
	for _, size := range []int{1 << 10, 300 << 10} {
		w := driveWorld(t, &countedDrives{})
		w.owner.open = true
		w.want(http.StatusAccepted, http.MethodPut, "/v1/nodes/n/states/power", `{"target":"power on"}`)
		var waits atomic.Int32
		w.owner.heard = func(meta node.Meta) {
			if !meta.DryRun || meta.Waits {
				waits.Add(1)
			}
		}
		w.want(http.StatusConflict, http.MethodPut, provisionN, deployWith(strings.Repeat("AAAA", size)))
		assert.EqualValues(t, 1, waits.Load(), size)
	}
}
