// Command list-tests prints the names of all tests as JSON, and those of each profile by their level.
package main

import (
	"encoding/json"
	"log"
	"os"

	"sigs.k8s.io/gateway-api/conformance/tests"
	"sigs.k8s.io/gateway-api/conformance/utils/suite"
)

type profileTests struct {
	Name     suite.ConformanceProfileName `json:"name"`
	Core     []string                     `json:"core"`
	Extended []string                     `json:"extended"`
}

func testsOf(profile suite.ConformanceProfile) profileTests {
	result := profileTests{profile.Name, []string{}, []string{}}
	features := profile.CoreFeatures.Union(profile.ExtendedFeatures)
	for _, test := range tests.ConformanceTests {
		if profile.CoreFeatures.HasAll(test.Features...) {
			result.Core = append(result.Core, test.ShortName)
		} else if features.HasAll(test.Features...) {
			result.Extended = append(result.Extended, test.ShortName)
		}
	}
	return result
}

func main() {
	var all []string
	for _, test := range tests.ConformanceTests {
		all = append(all, test.ShortName)
	}
	profiles := []profileTests{
		testsOf(suite.GatewayHTTPConformanceProfile),
		testsOf(suite.GatewayGRPCConformanceProfile),
		testsOf(suite.GatewayTLSConformanceProfile),
		testsOf(suite.GatewayTCPConformanceProfile),
	}
	if err := json.NewEncoder(os.Stdout).Encode(map[string]any{"all": all, "profiles": profiles}); err != nil {
		log.Fatal(err)
	}
}
