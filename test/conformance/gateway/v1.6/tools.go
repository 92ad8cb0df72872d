//go:build tools

// These imports keep the requirements in go.mod when "go mod tidy" runs.
package tools

import (
	_ "sigs.k8s.io/gateway-api/conformance"
	_ "sigs.k8s.io/gateway-api/conformance/echo-basic"
)
