// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/internal/host/doctor"
)

func TestDoctorExaminesItsOwnConductorOfAList(t *testing.T) {
	s, err := config.Read(pflag.NewFlagSet("", pflag.ContinueOnError), []string{"FERRITE_API_LISTEN=127.0.0.3:6385"})
	require.NoError(t, err)
	for given, want := range map[string]string{
		"http://127.0.0.1:6385,http://127.0.0.3:6385": "127.0.0.3:6385",
		"http://127.0.0.1:6385":                       "127.0.0.1:6385",
	} {
		target, err := newAPITarget(&cmdutil.API{URL: given}, s, "")
		require.NoError(t, err)
		require.Equal(t, want, target.Base.Host, given)
	}
}

func TestDoctorReportsGuardsThatAreOff(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ironic.conf")
	require.NoError(t, os.WriteFile(file, []byte("[agent]\nrequire_tls = true\nallow_md5_checksum = false\n"), 0o600))
	for args, want := range map[string][]doctor.Status{
		"--agent-require-tls=false":                                      {doctor.OK},
		"--agent-require-tls=false --boot-listen 127.0.0.1:0":            {doctor.Warn},
		"--boot-listen 127.0.0.1:0":                                      nil,
		"--agent-require-tls=false --api-enable-ramdisk-endpoints=false": nil,
		"--config " + file:                                               {doctor.Fail},
	} {
		c := New(&cmdutil.Env{})
		require.NoError(t, c.ParseFlags(strings.Fields("--config= "+args)))
		e := &examination{}
		e.configuration(c)
		var got []doctor.Status
		for _, f := range e.findings {
			if f.Check == "agents" || f.Check == "restrictions" {
				got = append(got, f.Status)
			}
		}
		assert.Equal(t, want, got, args)
	}
}

// TestDoctorJudgesSamples: what one BMC answers decides on its class.
func TestDoctorJudgesSamples(t *testing.T) {
	of := func(failing int) nodeClass {
		return nodeClass{Driver: "ipmi", Nodes: 4, Failing: failing, Sample: &troubledNode{Name: "n1", Why: "10.0.0.1:623"}}
	}
	silent := &sampled{err: http.ErrHandlerTimeout}
	for name, c := range map[string]struct {
		class  nodeClass
		sample *sampled
		want   doctor.Status
	}{
		"well":             {of(0), &sampled{answer: doctor.Answer{IPMI2: true, Suites: []int{3, 17}}}, doctor.OK},
		"does not report":  {of(0), &sampled{answer: doctor.Answer{IPMI2: true}}, doctor.OK},
		"not asked":        {of(0), nil, doctor.OK},
		"no BMC":           {nodeClass{Driver: "fake-hardware", Nodes: 3}, nil, doctor.OK},
		"IPMI 1.5":         {of(0), &sampled{}, doctor.Fail},
		"weak suites only": {of(0), &sampled{answer: doctor.Answer{IPMI2: true, Suites: []int{1, 2}}}, doctor.Fail},
		"suite 0":          {of(0), &sampled{answer: doctor.Answer{IPMI2: true, Suites: []int{0, 3, 17}}}, doctor.Warn},
		"silent alone":     {of(1), silent, doctor.Warn},
		"all silent":       {of(4), silent, doctor.Fail},
	} {
		e := &examination{}
		e.class(c.class, c.sample)
		if len(e.findings) != 1 || e.findings[0].Status != c.want {
			t.Errorf("%s: %+v, wanted %s", name, e.findings, c.want)
		}
	}
}
