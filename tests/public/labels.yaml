# Model-labelled failures, by application and finding id. README.md explains the labels.

# Some rows belong to findings that are only notes.
ihatemoney:
  serial-order-3b0655c0:
    endpoint: POST /api/projects/{project_id}/members
    label: worth fixing
    reason: >-
      MemberForm.validate_name in forms.py refuses a name that is taken, but no constraint does, so a project gets one
      participant twice.
  serial-order-cda6c9fd:
    endpoint: PUT /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.put in api/common.py stores the same change twice, which only doubles an entry of the history.
  serial-order-d872e0fc:
    endpoint: PUT /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.put in api/common.py stores the same change twice, which only doubles an entry of the history.
  serial-order-df737812:
    endpoint: PUT /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.put in api/common.py copies older values into the history, and the current data is right.
  serial-order-8239c6ee:
    endpoint: DELETE /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.delete in api/common.py stores the same change twice, which only doubles an entry of the history.
  serial-order-e6bd76ee:
    endpoint: DELETE /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.delete in api/common.py leaves an entry of the history without its end, and the current data is
      right.
  serial-order-dd42415a:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.put in api/common.py stores the same change twice, which only doubles an entry of the history.
  serial-order-b3e2bb12:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.put in api/common.py copies older values into the history, and the current data is right.
  serial-order-2056ce59:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.put in api/common.py leaves an entry of the history without its end, and the current data is right.
  serial-order-f7da2a3d:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.put in api/common.py writes only the fields that differ from its read, so two edits merge, and each
      value is one that a user sent.
  serial-order-9bc9a630:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.put in api/common.py writes only the fields that differ from its read, so two edits merge, and each
      value is one that a user sent.
  serial-order-d48a41e4:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.put in api/common.py writes only the fields that differ from its read, so two edits merge, and each
      value is one that a user sent.
  serial-order-5799d1bc:
    endpoint: DELETE /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.delete in api/common.py stores the same change twice, which only doubles an entry of the history.
  serial-order-3ca37780:
    endpoint: DELETE /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.delete in api/common.py copies older values into the history, and the current data is right.
  serial-order-baea6c0f:
    endpoint: DELETE /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      MemberHandler.delete in api/common.py copies older values into the history, and the current data is right.
  serial-order-997937eb:
    endpoint: PUT /api/projects/{project_id}/bills/{bill_id}
    label: harmless
    reason: >-
      BillHandler.put in api/common.py leaves an entry of the history without its end, and the current data is right.
  serial-order-afd93712:
    endpoint: DELETE /api/projects/{project_id}/bills/{bill_id}
    label: harmless
    reason: >-
      BillHandler.delete in api/common.py stores the same change twice, which only doubles an entry of the history.
  serial-order-a4225027:
    endpoint: DELETE /api/projects/{project_id}/bills/{bill_id}
    label: harmless
    reason: >-
      BillHandler.delete in api/common.py copies older values into the history, and the bill is gone as it should be.
  serial-order-8150aab8:
    endpoint: PUT /api/projects/{project_id}/bills/{bill_id}
    label: harmless
    reason: >-
      BillHandler.put in api/common.py writes only the fields that differ from its read, so two edits merge, and each
      value is one that a user sent.
  clean-responses-63832cd4:
    endpoint: POST /api/projects
    label: worth fixing
    reason: >-
      validate_id in forms.py looks for the id and ProjectsHandler.post inserts later, so a double click gets 500.
  clean-responses-243f2656:
    endpoint: POST /create
    label: worth fixing
    reason: >-
      validate_id in forms.py looks for the id and create_project in web.py inserts later, so a double click gets 500.
  clean-responses-c4b69534:
    endpoint: DELETE /api/projects/{project_id}/bills/{bill_id}
    label: worth fixing
    reason: >-
      BillHandler.delete in api/common.py reads the bill without a lock, so the second of two deletions gets 500.
  clean-responses-b96e8ac0:
    endpoint: POST /api/projects/{project_id}/bills
    label: worth fixing
    reason: >-
      BillsHandler.post in api/common.py inserts a bill for a member who was just removed, and gets 500 in place of 400.
  clean-responses-867b6bf7:
    endpoint: DELETE /api/projects/{project_id}/members/{member_id}
    label: worth fixing
    reason: >-
      remove_member in models.py looks for bills without a lock, so it gets 500 where it should deactivate the member.
  clean-responses-19d153c5:
    endpoint: PUT /api/projects/{project_id}/members/{member_id}
    label: harmless
    reason: >-
      need_auth in api/common.py passes on a project that is then deleted, so a request that has to fail gets 500 in
      place of 401.
  clean-responses-e75dc235:
    endpoint: POST /api/projects/{project_id}/members
    label: harmless
    reason: >-
      MembersHandler.post in api/common.py inserts into a project that was just deleted, so a request that has to fail
      gets 500.
  clean-responses-b76d1aee:
    endpoint: DELETE /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.delete in api/common.py misses a member who was just added, so it gets 500 and changes nothing, and
      a retry works.
  clean-responses-2b353558:
    endpoint: DELETE /api/projects/{project_id}
    label: harmless
    reason: >-
      ProjectHandler.delete in api/common.py deletes a member who was just removed, so it gets 500 and changes nothing,
      and a retry works.

# Paths start at better-auth/dist/.
better-auth:
  serial-order-a51665d4:
    endpoint: POST /api/auth/organization/accept-invitation
    label: worth fixing
    reason: >-
      acceptInvitation in plugins/organization/routes/crud-invites.mjs counts the members without a lock, so two
      invitees exceed the limit.
  all-or-nothing-64d46134:
    endpoint: POST /api/auth/organization/accept-invitation
    label: worth fixing
    reason: >-
      acceptInvitation in plugins/organization/routes/crud-invites.mjs spends the invitation before the transaction that
      adds the member, and refuses a retry.
  all-or-nothing-6f08a4f8:
    endpoint: POST /api/auth/organization/create
    label: worth fixing
    reason: >-
      createOrganization in plugins/organization/routes/crud-org.mjs has no transaction, so an organization without an
      owner keeps the slug.
  serial-order-1b3c99da:
    endpoint: POST /api/auth/organization/invite-member
    label: worth fixing
    reason: >-
      createInvitation in plugins/organization/routes/crud-invites.mjs checks for a pending invitation without a lock,
      and acceptInvitation would add the same member for each.
  serial-order-f4055962:
    endpoint: POST /api/auth/organization/leave
    label: worth fixing
    reason: >-
      leaveOrganization in plugins/organization/routes/crud-members.mjs counts the owners without a lock, so the last
      two both leave.
  serial-order-a6bcd462:
    endpoint: POST /api/auth/organization/leave
    label: harmless
    reason: >-
      leaveOrganization in plugins/organization/routes/crud-members.mjs returns the deleted member to both clicks, which
      grants nothing.
  clean-responses-ac74edd6:
    endpoint: POST /api/auth/organization/create
    label: worth fixing
    reason: >-
      createOrganization in plugins/organization/routes/crud-org.mjs looks for the slug and inserts later, so a double
      click gets 500 in place of 400.
  all-or-nothing-83c96115:
    endpoint: GET /api/auth/magic-link/verify
    label: harmless
    reason: >-
      magicLinkVerify in plugins/magic-link/index.mjs spends the token before it creates the user, who can ask for
      another link.
  all-or-nothing-688c93ca:
    endpoint: POST /api/auth/sign-out
    label: worth fixing
    reason: >-
      signOut in api/routes/sign-out.mjs only logs a failed delete, so it reports success while the token stays valid.

# Paths start at kinto/core/.
kinto:
  serial-order-73847b13:
    endpoint: PATCH /v1/buckets/default/collections/*/records/*
    label: worth fixing
    reason: >-
      patch in resource/__init__.py checks If-Match without a lock and then writes without a condition, so two clients
      with one ETag both succeed.

# Paths start at parse-server/lib/.
parse-server:
  all-or-nothing-77ebb953:
    endpoint: POST /parse/classes/Post
    label: worth fixing
    reason: >-
      create in Controllers/DatabaseController.js commits the object before handleRelationUpdates, so a failed request
      leaves it without its relation.
  all-or-nothing-bcfdeb1d:
    endpoint: POST /parse/roles
    label: worth fixing
    reason: >-
      create in Controllers/DatabaseController.js commits the role before handleRelationUpdates, so a failed request
      leaves it without its users.
  serial-order-3f16751d:
    endpoint: POST /parse/installations
    label: worth fixing
    reason: >-
      handleInstallation in RestWrite.js merges the rows of one installationId only by an unlocked lookup, so one device
      gets two.
  correct-reads-8950adc3:
    endpoint: POST /parse/login
    label: worth fixing
    reason: >-
      handleLogIn in Routers/UsersRouter.js creates a session from the old password after
      RestWrite.handleFollowup has revoked all sessions.

# Paths start at placement/.
placement:
  serial-order-7ad66b1d:
    endpoint: POST /allocations
    label: worth fixing
    reason: >-
      set_allocations in handlers/allocation.py deletes its new consumers after a conflict, which hides the winner's
      allocations.
  serial-order-e488a5f9:
    endpoint: PUT /allocations/*
    label: worth fixing
    reason: >-
      _set_allocations_for_consumer in handlers/allocation.py deletes its new consumer after a conflict, which hides the
      winner's allocations.
  all-or-nothing-4b4271b8:
    endpoint: DELETE /allocations/*
    label: worth fixing
    reason: >-
      delete_all in objects/allocation.py commits twice, and ensure_consumer then refuses new allocations without the
      generation of a consumer that no GET shows.
  serial-order-294cea2f:
    endpoint: PUT /resource_providers/*/inventories
    label: worth fixing
    reason: >-
      _destroy in objects/resource_class.py counts inventories without a lock or a foreign key, so an inventory outlives
      its class.
  clean-responses-f2217060:
    endpoint: PUT /resource_providers/*/aggregates
    label: worth fixing
    reason: >-
      _set_aggregates in objects/resource_provider.py inserts before it checks the generation, so the loser of a race
      gets 500 in place of 409.
  clean-responses-4d6a2887:
    endpoint: PUT /resource_providers/*/traits
    label: worth fixing
    reason: >-
      _set_traits in objects/resource_provider.py inserts before it checks the generation, so the loser of a race gets
      500 in place of 409.
  clean-responses-f738088d:
    endpoint: PUT /resource_providers/*/traits
    label: worth fixing
    reason: >-
      _add_traits_to_provider in objects/resource_provider.py does not catch the foreign key of a trait that was just
      deleted, and gets 500.
  clean-responses-38a35e6e:
    endpoint: DELETE /traits/*
    label: worth fixing
    reason: >-
      _destroy_in_db in objects/trait.py counts the uses of a trait without a lock, so it gets 500 in place of 409.
  clean-responses-05aa5321:
    endpoint: POST /allocations
    label: worth fixing
    reason: >-
      _set_allocations in objects/allocation.py raises the generations of providers in the order of the request, so two
      requests deadlock, and one gets 500.

# Paths start at @vendure/core/dist/service/.
vendure:
  serial-order-132ae66a:
    endpoint: POST /shop-api addPaymentToOrder
    label: worth fixing
    reason: >-
      addPaymentToOrder in services/order.service.js computes the open amount without locking the order, so the customer
      pays twice.
  serial-order-ddee4221:
    endpoint: POST /admin-api refundOrder
    label: worth fixing
    reason: >-
      createRefund in services/payment.service.js checks the refundable balance without a lock, so it creates two full
      refunds.
  serial-order-e548006b:
    endpoint: POST /admin-api addFulfillmentToOrder
    label: worth fixing
    reason: >-
      createFulfillment in services/order.service.js checks quantities and stock without a lock, so a line ships twice
      and the stock falls to -1.
  serial-order-60c01520:
    endpoint: POST /shop-api setCustomerForOrder
    label: worth fixing
    reason: >-
      createOrUpdate in services/customer.service.js looks up the email address without a lock, so one address gets two
      customers.
  serial-order-38b0c306:
    endpoint: POST /shop-api setCustomerForOrder
    label: worth fixing
    reason: >-
      addCustomerToOrder in services/order.service.js saves the order with its stale lines, which detaches an item that
      was just added.
  serial-order-04e51a3c:
    endpoint: POST /shop-api setCustomerForOrder
    label: worth fixing
    reason: >-
      addCustomerToOrder in services/order.service.js saves the order with its stale shipping lines, which detaches the
      chosen shipping.
  serial-order-9479dd97:
    endpoint: POST /shop-api addItemToOrder
    label: worth fixing
    reason: >-
      addItemsToOrder in services/order.service.js adds up the lines that it has read without a lock, so the cart's total
      lacks one of two new lines.
  serial-order-0481012b:
    endpoint: POST /shop-api addItemToOrder
    label: worth fixing
    reason: >-
      applyPriceAdjustments in services/order.service.js omits customer from its save but not the stale customerId, so
      the order loses its customer.
  serial-order-ad65d5e3:
    endpoint: POST /shop-api setOrderShippingMethod
    label: worth fixing
    reason: >-
      setShippingMethod in services/order.service.js saves a stale customerId through applyPriceAdjustments, so the
      order loses its customer.
  serial-order-cb514a8e:
    endpoint: POST /shop-api setOrderShippingMethod
    label: harmless
    reason: >-
      applyChangesToShippingLines in services/order.service.js detaches the surplus line, so the total is right and only
      an unused row stays.
  serial-order-2e03036a:
    endpoint: POST /shop-api transitionOrderToState
    label: harmless
    reason: >-
      transitionToState in services/order.service.js sets ArrangingPayment twice, which only doubles an entry of the
      history.

# Paths start at django_otp/.
django-otp:
  serial-order-9b5b53ff:
    endpoint: POST /login/
    label: worth fixing
    fixedIn: django-otp==1.1.0
    reason: >-
      clean_otp in forms.py verifies a token without a lock on its device, so a one-time token logs in twice.
  serial-order-4b7ee925:
    endpoint: POST /login/
    label: worth fixing
    fixedIn: django-otp==1.1.0
    reason: >-
      clean_otp in forms.py verifies a token without a lock on its device, so a one-time token verifies two sessions.
  serial-order-c428073a:
    endpoint: POST /login/
    label: worth fixing
    fixedIn: django-otp==1.1.0
    reason: >-
      clean_otp in forms.py verifies a token without a lock on its device, so the two forms of a login both accept one token.
  all-or-nothing-bf998bc4:
    endpoint: POST /login/
    label: harmless
    reason: >-
      verify_token in plugins/otp_static/models.py spends the token before the login is stored, and the user has others.

# Paths start at wagtail/.
wagtail:
  clean-responses-8b4b3380:
    endpoint: POST /admin/pages/{page_id}/edit/
    label: worth fixing
    fixedIn: wagtail==5.2
    reason: >-
      dispatch in admin/views/pages/edit.py looks for a subscription and saves a new one later, so one of two saves of a
      page gets 500.
  serial-order-b1e005cc:
    endpoint: POST /admin/pages/{page_id}/edit/
    label: harmless
    reason: >-
      save_revision in models/__init__.py copies the older draft title into a revision, whose edited fields are right.
  all-or-nothing-f4e9eba6:
    endpoint: POST /admin/pages/{page_id}/edit/
    label: harmless
    reason: >-
      save_revision in models/__init__.py logs the edit after it has stored it, so a failed save only lacks its entry in the
      history.
  all-or-nothing-c1e1b3c8:
    endpoint: POST /admin/pages/{page_id}/edit/
    label: harmless
    reason: >-
      save_revision in models/__init__.py stores the revision before it updates the page, so a failed save leaves a
      revision that is not the latest.
