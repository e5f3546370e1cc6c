# A step in WebAssembly: this module answers with its input. docs/qflow/flows.md says what a module has to export.
id: echo
version: "1"
owner: shop
steps:
  - id: echo
    type: module-call
    module: AGFzbQEAAAABDAJgAX8Bf2ACf38BfgMDAgABBQMBAAEHGAMGbWVtb3J5AgAFYWxsb2MAAANydW4AAQotAgUAQYAICyUAQfYHQQBBCvwKAAAgACABakH9ADoAAEL2B0IghiABQQtqrYQLCxABAEEACwp7Im91dHB1dCI6
    timeout: 1000
