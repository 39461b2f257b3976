// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"io"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Metrics is a page of Prometheus metrics. A histogram appears as its series _bucket, _sum and _count.
type Metrics model.Vector

// ReadMetrics reads the text format.
func ReadMetrics(r io.Reader) (Metrics, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(r)
	if err != nil {
		return nil, err
	}
	samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, slices.Collect(maps.Values(families))...)
	return Metrics(samples), err
}

func label(s *model.Sample, name string) string { return string(s.Metric[model.LabelName(name)]) }

// matches reports whether a series has these labels, given as name, value, name, value.
func matches(s *model.Sample, name string, labels []string) bool {
	if label(s, model.MetricNameLabel) != name {
		return false
	}
	for i := 0; i+1 < len(labels); i += 2 {
		if label(s, labels[i]) != labels[i+1] {
			return false
		}
	}
	return true
}

// Value is the sum of the series of that name with these labels (name, value, ...); ok = there is any.
func (m Metrics) Value(name string, labels ...string) (sum float64, ok bool) {
	for _, s := range m {
		if matches(s, name, labels) {
			sum, ok = sum+float64(s.Value), true
		}
	}
	return sum, ok
}

// Count is Value as a number, 0 when there is none.
func (m Metrics) Count(name string, labels ...string) int {
	v, _ := m.Value(name, labels...)
	return int(v)
}

// Label is a label of the first series of that name with these labels.
func (m Metrics) Label(name, key string, labels ...string) string {
	for _, s := range m {
		if matches(s, name, labels) {
			return label(s, key)
		}
	}
	return ""
}

// Labels returns the values of a label in all series of a name, sorted.
func (m Metrics) Labels(name, key string) (values []string) {
	for _, s := range m {
		if matches(s, name, nil) {
			values = append(values, label(s, key))
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// Quantile is the bound below which that share of a histogram's values is, over all series with these labels; ok = it has
// any value. +Inf is beyond the last bound.
func (m Metrics) Quantile(q float64, name string, labels ...string) (bound float64, ok bool) {
	sums := map[float64]float64{}
	for _, s := range m {
		if matches(s, name+"_bucket", labels) {
			if le, err := strconv.ParseFloat(label(s, model.BucketLabel), 64); err == nil {
				sums[le] += float64(s.Value)
			}
		}
	}
	all := sums[math.Inf(1)]
	if all == 0 {
		return 0, false
	}
	for _, le := range slices.Sorted(maps.Keys(sums)) {
		if sums[le] >= q*all {
			return le, true
		}
	}
	return math.Inf(1), true
}
