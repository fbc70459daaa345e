import type { Description } from "#sdk/logical/description.ts";

export const broker: Description = {
  type: "broker",
  kind: "secret",
  about: "Lets applications use credentials without seeing them",
  lists: [
    {
      folder: "services",
      title: "Services",
      newText: "New service",
      empty: "No services yet. A service defines where a credential may be sent.",
    },
    { folder: "approvals", title: "Approvals", empty: "No approval requests are pending.", icon: "people" },
  ],
  forms: {
    services: {
      groups: [
        ["Service", "template hosts source source_field"],
        ["What applications may do", "methods paths approve"],
      ],
    },
  },
};
