// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/image"
	"ferrite/node"
)

// deploying returns a server that deploys a disk image, and the URL of that image.
func deploying(t *testing.T) (*rig, string) {
	n := waiting(node.WaitCallBack, "")
	r := newRig(t, n)
	source := image.Source{URL: r.file("disk")}
	r.DiskImage = func(n *node.Node) (image.Source, bool) { return source, n.Paused != nil }
	img, err := r.Cache.Get(t.Context(), source, time.Minute)
	require.NoError(t, err)
	return r, r.signed(r.ImageURL(n, img))
}

func TestAnImageURLLastsADayOrUntilTheDeploymentEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, url := deploying(t)
		time.Sleep(urlLifetime - time.Minute)
		require.Equal(t, "disk", r.get(url).Body.String())
		require.Len(t, r.ImagesInUse(), 1)

		r.store.set(inUse())
		require.Equal(t, http.StatusNotFound, r.get(url).Code)
		require.Empty(t, r.ImagesInUse())

		r.store.set(waiting(node.WaitCallBack, ""))
		time.Sleep(2 * time.Minute)
		require.Equal(t, http.StatusForbidden, r.get(url).Code)
	})
}

func TestAURLHoldsForItsFileAndForAllKeysOfItsCluster(t *testing.T) {
	r, url := deploying(t)
	parts := strings.Split(url, "/")
	for i, other := range map[int]string{4: strings.Repeat("0", 64), 5: "9" + parts[5], 6: "another-node.raw"} {
		require.Equal(t, http.StatusForbidden, r.get(strings.Replace(url, parts[i], other, 1)).Code, "part %d", i)
	}
	r.Keys = keys("new key", "cluster key")
	require.Equal(t, http.StatusOK, r.get(url).Code, "during a rotation")
	r.Keys = keys("new key")
	require.Equal(t, http.StatusForbidden, r.get(url).Code)
}

func TestAnImageThatHasChangedIsNotServedUnderTheOldSum(t *testing.T) {
	r, url := deploying(t)
	other := image.Source{URL: r.file("other disk")}
	r.DiskImage = func(*node.Node) (image.Source, bool) { return other, true }
	require.Equal(t, http.StatusConflict, r.get(url).Code)
}

func TestTheURLOfACDNeverRevealsALaterToken(t *testing.T) {
	n := waiting(node.CleanWait, "first-token")
	r := newRig(t, n)
	cd, drive := r.signed(r.ISOURL(n, "")), r.signed(r.RemovableURL(n, ""))
	require.NotContains(t, cd+drive, "first-token")
	r.store.noLeader = errors.New("no leader") // A BMC does not repeat a read, so the replica has to do.
	for url, hasToken := range map[string]bool{cd: true, drive: false} {
		w := r.get(url)
		require.Equal(t, http.StatusOK, w.Code, "%.200s", w.Body)
		require.Equal(t, hasToken, strings.Contains(w.Body.String(), "first-token"), url)
	}
	for _, later := range []*node.Node{waiting(node.CleanWait, "second-token"), inUse(), ramdiskInstance("a"), nil} {
		r.store.set(later)
		require.Equal(t, []int{http.StatusForbidden, http.StatusForbidden}, []int{r.get(cd).Code, r.get(drive).Code})
	}
}

func TestTheCDOfAnInstanceHasNoTokenAndEndsWithTheInstance(t *testing.T) {
	r := newRig(t, ramdiskInstance("a"))
	cd := r.signed(r.ISOURL(ramdiskInstance("a"), ""))
	w := r.get(cd)
	require.Equal(t, http.StatusOK, w.Code, "%.200s", w.Body)
	require.NotRegexp(t, "old-token|ipa-api-url", w.Body.String())
	r.store.set(ramdiskInstance("b"))
	require.Equal(t, http.StatusForbidden, r.get(cd).Code)
}

func TestFirmwareIsServedOnlyWhileAStepNamesIt(t *testing.T) {
	n := waiting(node.CleanWait, "")
	r := newRig(t, n)
	source, sum := r.file("bios.bin"), fmt.Sprintf("%x", sha256.Sum256([]byte("bios.bin")))
	n.Paused.Steps = []node.StepSpec{{Args: map[string]any{"url": source, "checksum": sum}}}
	cached, err := r.FetchFirmware(t.Context(), source, sum)
	require.NoError(t, err)
	require.True(t, cached)
	url := r.signed(r.FirmwareURL(n, "", source, sum))
	require.True(t, strings.HasSuffix(url, "/bios.bin"), "BMCs tell the format by the name: %s", url)
	require.Equal(t, "bios.bin", r.get(url).Body.String())
	r.store.set(waiting(node.CleanWait, ""))
	require.Equal(t, http.StatusNotFound, r.get(url).Code)

	source = "http://user:secret@127.0.0.1/bios.bin?signature=secret"
	url = r.signed(r.FirmwareURL(n, "", source, sum))
	require.NotContains(t, url, "secret")
	plain := fmt.Sprintf("%.16x", sha256.Sum256([]byte(source+"\n"+sum)))
	require.NotContains(t, url, plain)
	require.Contains(t, r.firmwareIDs(source, sum), plain, "a URL from 0.3.0 is still served")
}

func TestTheMostSpecificBaseURLIsGivenToABMC(t *testing.T) {
	n := inUse()
	r := newRig(t, n)
	base := func() string { return r.signed(r.bmcBaseURL(n, "127.0.0.1", false)) }
	require.Equal(t, "http://127.0.0.1:6386", base())
	r.URL = "http://machines/"
	require.Equal(t, "http://machines", base())
	r.BMCURL = "http://bmcs/"
	require.Equal(t, "http://bmcs", base())
	n.DriverInfo = map[string]any{"external_http_url": "http://own/"}
	require.Equal(t, "http://own", base())
}
