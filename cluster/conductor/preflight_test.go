// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/deploy/preflight"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// vault is a source of images that the product does not know. It holds them by URL.
type vault map[string][]byte

func (vault) Scheme() string          { return "vault" }
func (vault) Names(value string) bool { return strings.HasPrefix(value, "vault://") }

func (v vault) Admit(_ context.Context, _ preflight.Caller, f node.File, _ *node.SetProvision) error {
	if v[f.Value] == nil {
		return preflight.Denial{Err: errors.New("the vault has no such image")}
	}
	return nil
}

func (v vault) RoundTrip(q *http.Request) (*http.Response, error) {
	data := v[q.URL.String()]
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(data)), ContentLength: int64(len(data)), Request: q}, nil
}

func TestANewImageSourceNeedsNoRule(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		data := diskimage.Sample([]byte("from the vault"))
		r := newFlowRig(t, 1, func(c *Config) { c.ImageSources = []ImageSource{vault{"vault://images/debian": data}} })
		name := r.available(0, "direct")
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":"vault://images/typo","image_checksum":"%x"}`, sha256.Sum256(data)))
		assert.Equal(t, "image_source: the vault has no such image", r.invalid(name)["deploy"])
		r.want(400, "PUT", fmt.Sprintf(provisionOf, name), `{"target":"active"}`, "the vault has no such image")

		r.set(name, "/instance_info/image_source", `"vault://images/debian"`)
		assert.NotContains(t, r.invalid(name), "deploy")
		r.move(name, "active", "", "active")
		written := r.farm.Look(0).Disk
		assert.True(t, written.Checked)
		assert.EqualValues(t, len(data), written.Bytes)
	})
}

func TestAFirmwareImageThatIsMissingIsNotHandedToTheBMC(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		empty := newServer(t, http.NotFoundHandler())
		t.Cleanup(empty.Close)
		update := func(url string) string {
			return stepsOf("service", fmt.Sprintf(`firmware.update,"args":{"settings":[{"component":"bios","url":%q}]}`, url))
		}
		says := empty.URL + "/bios.bin says 404"
		for _, failure := range []string{"refuse", "fail"} {
			r := newFlowRig(t, 1, func(c *Config) { c.PreflightFailure = failure })
			bmcs := simtest.Redfish(t, r.bmcs, "hpe")
			name := r.inProduction(bmcs, 0, "", "")
			if failure == "refuse" {
				r.want(400, "PUT", fmt.Sprintf(provisionOf, name), `{"target":"service"`+update(empty.URL+"/bios.bin")+`}`, says)
			} else {
				r.move(name, "service", update(empty.URL+"/bios.bin"), "service failed", says, `"fault":null`, `"maintenance":false`)
				r.move(name, "abort", "", "active")
			}
			assert.NotContains(t, strings.Join(bmcs.BMC(0).Stats().Log, "\n"), "SimpleUpdate")

			r.want(202, "PUT", fmt.Sprintf(provisionOf, name), `{"target":"service"`+update("http://127.0.0.1:1/bios.bin")+`}`) // only the BMC may reach it
			testwait.Until(t, "the update", func() bool { return strings.Contains(strings.Join(bmcs.BMC(0).Stats().Log, "\n"), "SimpleUpdate") })
		}
	})
}
