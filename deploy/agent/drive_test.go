// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyDrivesAreDroppedFromAnAnswer(t *testing.T) {
	for given, want := range map[string]string{
		`{"configdrive": "a\"b\\", "run":"x"}`:                        `{"configdrive": "", "run":"x"}`,
		`{"configdrive":{"a":["}",{"configdrive":"]"}]},"b":{"c":1}}`: `{"configdrive":{},"b":{"c":1}}`,
		`{"configdrive":null,"a":"b"}`:                                "",
		`{"a":"configdrive","b":"c","configdrives":"d","config":"e"}`: "",
		`["configdrive","a",{"m":"\"configdrive\":\"x\""}]`:           "",
	} {
		if want == "" {
			want = given
		}
		for _, from := range []io.Reader{strings.NewReader(given), iotest.OneByteReader(strings.NewReader(given))} {
			got, err := io.ReadAll(&driveFilter{from: from})
			require.NoError(t, err)
			assert.Equal(t, want, string(got))
		}
	}
}

func TestALargeCommandIsCompletedOnlyWhileItIsAllowed(t *testing.T) {
	drive, whole := strings.Repeat("x", 2*slowestLink), make(chan bool, 2)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, err := io.ReadAll(r.Body)
		whole <- err == nil
		_, _ = io.WriteString(w, `{"id":"1","command_name":"c","command_status":"RUNNING","command_params":{"configdrive":"`+drive+`"}}`)
	}))
	defer s.Close()
	cfg := Defaults()
	cfg.Largest = 1 << 10 // less than the repeated drive
	all := New(cfg)
	defer all.Close()
	ag, err := all.At(Address{URL: s.URL, Token: "token"})
	require.NoError(t, err)
	for _, verdict := range []error{nil, errors.New("the permit has ended")} {
		_, err = ag.Tell(t.Context(), "deploy.execute_deploy_step", map[string]any{"configdrive": drive}, func() error { return verdict })
		require.ErrorIs(t, err, verdict)
		assert.Equal(t, verdict == nil, <-whole)
	}
}

func TestACommandWithADriveIsTheSameJSON(t *testing.T) {
	command := map[string]any{"a\"": map[string]any{"configdrive": strings.Repeat("AAA\n", slowestLink), "b": []any{1, nil}}, "c": map[string]any{}, "d": nil}
	want, err := json.Marshal(command)
	require.NoError(t, err)
	got, err := appendJSON(nil, command)
	require.NoError(t, err)
	assert.Equal(t, want, got)
}
