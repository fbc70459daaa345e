import * as $protobuf from "protobufjs/minimal.js";

/** Namespace coffer. */
export namespace coffer {

    /** Namespace members. */
    namespace members {

        /** Namespace v1. */
        namespace v1 {

            /**
             * Properties of an Empty.
             * @deprecated Use coffer.members.v1.Empty.$Properties instead.
             */
            interface IEmpty extends coffer.members.v1.Empty.$Properties {
            }

            /** Represents an Empty. */
            class Empty {

                /**
                 * Constructs a new Empty.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.Empty.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /**
                 * Creates a new Empty instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Empty instance
                 */
                static create(properties: coffer.members.v1.Empty.$Shape): coffer.members.v1.Empty & coffer.members.v1.Empty.$Shape;
                static create(properties?: coffer.members.v1.Empty.$Properties): coffer.members.v1.Empty;

                /**
                 * Encodes the specified Empty message. Does not implicitly {@link coffer.members.v1.Empty.verify|verify} messages.
                 * @param message Empty message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.Empty.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Empty message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.Empty & coffer.members.v1.Empty.$Shape} Empty
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.Empty & coffer.members.v1.Empty.$Shape;
            }

            namespace Empty {

                /** Properties of an Empty. */
                interface $Properties {

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an Empty. */
                type $Shape = coffer.members.v1.Empty.$Properties;
            }

            /**
             * Properties of a NodeFigures.
             * @deprecated Use coffer.members.v1.NodeFigures.$Properties instead.
             */
            interface INodeFigures extends coffer.members.v1.NodeFigures.$Properties {
            }

            /** Represents a NodeFigures. */
            class NodeFigures {

                /**
                 * Constructs a new NodeFigures.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.NodeFigures.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** NodeFigures requests. */
                requests: (number|null);

                /** NodeFigures requestMs. */
                requestMs: (number|null);

                /** NodeFigures forwarded. */
                forwarded: (number|null);

                /** NodeFigures freeBytes. */
                freeBytes: (number|null);

                /** NodeFigures storedBytes. */
                storedBytes: (number|null);

                /**
                 * Creates a new NodeFigures instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns NodeFigures instance
                 */
                static create(properties: coffer.members.v1.NodeFigures.$Shape): coffer.members.v1.NodeFigures & coffer.members.v1.NodeFigures.$Shape;
                static create(properties?: coffer.members.v1.NodeFigures.$Properties): coffer.members.v1.NodeFigures;

                /**
                 * Encodes the specified NodeFigures message. Does not implicitly {@link coffer.members.v1.NodeFigures.verify|verify} messages.
                 * @param message NodeFigures message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.NodeFigures.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NodeFigures message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.NodeFigures & coffer.members.v1.NodeFigures.$Shape} NodeFigures
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.NodeFigures & coffer.members.v1.NodeFigures.$Shape;
            }

            namespace NodeFigures {

                /** Properties of a NodeFigures. */
                interface $Properties {

                    /** NodeFigures requests */
                    requests?: (number|null);

                    /** NodeFigures requestMs */
                    requestMs?: (number|null);

                    /** NodeFigures forwarded */
                    forwarded?: (number|null);

                    /** NodeFigures freeBytes */
                    freeBytes?: (number|null);

                    /** NodeFigures storedBytes */
                    storedBytes?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a NodeFigures. */
                type $Shape = coffer.members.v1.NodeFigures.$Properties;
            }

            /**
             * Properties of a NodeReport.
             * @deprecated Use coffer.members.v1.NodeReport.$Properties instead.
             */
            interface INodeReport extends coffer.members.v1.NodeReport.$Properties {
            }

            /** Represents a NodeReport. */
            class NodeReport {

                /**
                 * Constructs a new NodeReport.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.NodeReport.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** NodeReport conditions. */
                conditions: coffer.members.v1.Condition[];

                /** NodeReport cluster. */
                cluster: (coffer.members.v1.ObservedCluster|null);

                /** NodeReport leaderTerm. */
                leaderTerm: (number|null);

                /**
                 * Creates a new NodeReport instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns NodeReport instance
                 */
                static create(properties: coffer.members.v1.NodeReport.$Shape): coffer.members.v1.NodeReport & coffer.members.v1.NodeReport.$Shape;
                static create(properties?: coffer.members.v1.NodeReport.$Properties): coffer.members.v1.NodeReport;

                /**
                 * Encodes the specified NodeReport message. Does not implicitly {@link coffer.members.v1.NodeReport.verify|verify} messages.
                 * @param message NodeReport message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.NodeReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NodeReport message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.NodeReport & coffer.members.v1.NodeReport.$Shape} NodeReport
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.NodeReport & coffer.members.v1.NodeReport.$Shape;
            }

            namespace NodeReport {

                /** Properties of a NodeReport. */
                interface $Properties {

                    /** NodeReport conditions */
                    conditions?: coffer.members.v1.Condition.$Properties[];

                    /** NodeReport cluster */
                    cluster?: (coffer.members.v1.ObservedCluster.$Properties|null);

                    /** NodeReport leaderTerm */
                    leaderTerm?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a NodeReport. */
                type $Shape = coffer.members.v1.NodeReport.$Properties;
            }

            /**
             * Properties of a Condition.
             * @deprecated Use coffer.members.v1.Condition.$Properties instead.
             */
            interface ICondition extends coffer.members.v1.Condition.$Properties {
            }

            /** Represents a Condition. */
            class Condition {

                /**
                 * Constructs a new Condition.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.Condition.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Condition name. */
                name: (string|null);

                /** Condition severity. */
                severity: (string|null);

                /** Condition cause. */
                cause: (string|null);

                /** Condition remedy. */
                remedy: (string|null);

                /** Condition node. */
                node: (string|null);

                /** Condition mount. */
                mount: (string|null);

                /** Condition subject. */
                subject: (string|null);

                /** Condition object. */
                object: (coffer.members.v1.NamedObject|null);

                /** Condition mayNotReturn. */
                mayNotReturn: (boolean|null);

                /** Condition sinceMs. */
                sinceMs: (number|null);

                /**
                 * Creates a new Condition instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Condition instance
                 */
                static create(properties: coffer.members.v1.Condition.$Shape): coffer.members.v1.Condition & coffer.members.v1.Condition.$Shape;
                static create(properties?: coffer.members.v1.Condition.$Properties): coffer.members.v1.Condition;

                /**
                 * Encodes the specified Condition message. Does not implicitly {@link coffer.members.v1.Condition.verify|verify} messages.
                 * @param message Condition message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.Condition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Condition message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.Condition & coffer.members.v1.Condition.$Shape} Condition
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.Condition & coffer.members.v1.Condition.$Shape;
            }

            namespace Condition {

                /** Properties of a Condition. */
                interface $Properties {

                    /** Condition name */
                    name?: (string|null);

                    /** Condition severity */
                    severity?: (string|null);

                    /** Condition cause */
                    cause?: (string|null);

                    /** Condition remedy */
                    remedy?: (string|null);

                    /** Condition node */
                    node?: (string|null);

                    /** Condition mount */
                    mount?: (string|null);

                    /** Condition subject */
                    subject?: (string|null);

                    /** Condition object */
                    object?: (coffer.members.v1.NamedObject.$Properties|null);

                    /** Condition mayNotReturn */
                    mayNotReturn?: (boolean|null);

                    /** Condition sinceMs */
                    sinceMs?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Condition. */
                type $Shape = coffer.members.v1.Condition.$Properties;
            }

            /**
             * Properties of a NamedObject.
             * @deprecated Use coffer.members.v1.NamedObject.$Properties instead.
             */
            interface INamedObject extends coffer.members.v1.NamedObject.$Properties {
            }

            /** Represents a NamedObject. */
            class NamedObject {

                /**
                 * Constructs a new NamedObject.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.NamedObject.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** NamedObject paths. */
                paths: string[];

                /** NamedObject namespace. */
                namespace: (coffer.members.v1.Namespace|null);

                /**
                 * Creates a new NamedObject instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns NamedObject instance
                 */
                static create(properties: coffer.members.v1.NamedObject.$Shape): coffer.members.v1.NamedObject & coffer.members.v1.NamedObject.$Shape;
                static create(properties?: coffer.members.v1.NamedObject.$Properties): coffer.members.v1.NamedObject;

                /**
                 * Encodes the specified NamedObject message. Does not implicitly {@link coffer.members.v1.NamedObject.verify|verify} messages.
                 * @param message NamedObject message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.NamedObject.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NamedObject message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.NamedObject & coffer.members.v1.NamedObject.$Shape} NamedObject
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.NamedObject & coffer.members.v1.NamedObject.$Shape;
            }

            namespace NamedObject {

                /** Properties of a NamedObject. */
                interface $Properties {

                    /** NamedObject paths */
                    paths?: string[];

                    /** NamedObject namespace */
                    namespace?: (coffer.members.v1.Namespace.$Properties|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a NamedObject. */
                type $Shape = coffer.members.v1.NamedObject.$Properties;
            }

            /**
             * Properties of a Namespace.
             * @deprecated Use coffer.members.v1.Namespace.$Properties instead.
             */
            interface INamespace extends coffer.members.v1.Namespace.$Properties {
            }

            /** Represents a Namespace. */
            class Namespace {

                /**
                 * Constructs a new Namespace.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.Namespace.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Namespace namespace. */
                namespace: (string|null);

                /** Namespace namespacePath. */
                namespacePath: (string|null);

                /**
                 * Creates a new Namespace instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Namespace instance
                 */
                static create(properties: coffer.members.v1.Namespace.$Shape): coffer.members.v1.Namespace & coffer.members.v1.Namespace.$Shape;
                static create(properties?: coffer.members.v1.Namespace.$Properties): coffer.members.v1.Namespace;

                /**
                 * Encodes the specified Namespace message. Does not implicitly {@link coffer.members.v1.Namespace.verify|verify} messages.
                 * @param message Namespace message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.Namespace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Namespace message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.Namespace & coffer.members.v1.Namespace.$Shape} Namespace
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.Namespace & coffer.members.v1.Namespace.$Shape;
            }

            namespace Namespace {

                /** Properties of a Namespace. */
                interface $Properties {

                    /** Namespace namespace */
                    namespace?: (string|null);

                    /** Namespace namespacePath */
                    namespacePath?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Namespace. */
                type $Shape = coffer.members.v1.Namespace.$Properties;
            }

            /**
             * Properties of an ObservedCluster.
             * @deprecated Use coffer.members.v1.ObservedCluster.$Properties instead.
             */
            interface IObservedCluster extends coffer.members.v1.ObservedCluster.$Properties {
            }

            /** Represents an ObservedCluster. */
            class ObservedCluster {

                /**
                 * Constructs a new ObservedCluster.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ObservedCluster.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ObservedCluster storage. */
                storage: (string|null);

                /** ObservedCluster unsealsAutomatically. */
                unsealsAutomatically: (boolean|null);

                /** ObservedCluster hasDrSecondary. */
                hasDrSecondary: (boolean|null);

                /** ObservedCluster leader. */
                leader: (string|null);

                /** ObservedCluster nodes. */
                nodes: coffer.members.v1.ObservedNode[];

                /** ObservedCluster hasUnseenMembers. */
                hasUnseenMembers: (boolean|null);

                /**
                 * Creates a new ObservedCluster instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ObservedCluster instance
                 */
                static create(properties: coffer.members.v1.ObservedCluster.$Shape): coffer.members.v1.ObservedCluster & coffer.members.v1.ObservedCluster.$Shape;
                static create(properties?: coffer.members.v1.ObservedCluster.$Properties): coffer.members.v1.ObservedCluster;

                /**
                 * Encodes the specified ObservedCluster message. Does not implicitly {@link coffer.members.v1.ObservedCluster.verify|verify} messages.
                 * @param message ObservedCluster message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ObservedCluster.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ObservedCluster message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ObservedCluster & coffer.members.v1.ObservedCluster.$Shape} ObservedCluster
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ObservedCluster & coffer.members.v1.ObservedCluster.$Shape;
            }

            namespace ObservedCluster {

                /** Properties of an ObservedCluster. */
                interface $Properties {

                    /** ObservedCluster storage */
                    storage?: (string|null);

                    /** ObservedCluster unsealsAutomatically */
                    unsealsAutomatically?: (boolean|null);

                    /** ObservedCluster hasDrSecondary */
                    hasDrSecondary?: (boolean|null);

                    /** ObservedCluster leader */
                    leader?: (string|null);

                    /** ObservedCluster nodes */
                    nodes?: coffer.members.v1.ObservedNode.$Properties[];

                    /** ObservedCluster hasUnseenMembers */
                    hasUnseenMembers?: (boolean|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ObservedCluster. */
                type $Shape = coffer.members.v1.ObservedCluster.$Properties;
            }

            /**
             * Properties of an ObservedNode.
             * @deprecated Use coffer.members.v1.ObservedNode.$Properties instead.
             */
            interface IObservedNode extends coffer.members.v1.ObservedNode.$Properties {
            }

            /** Represents an ObservedNode. */
            class ObservedNode {

                /**
                 * Constructs a new ObservedNode.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ObservedNode.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ObservedNode name. */
                name: (string|null);

                /** ObservedNode isVoter. */
                isVoter: (boolean|null);

                /** ObservedNode isConnected. */
                isConnected: (boolean|null);

                /** ObservedNode isSealed. */
                isSealed: (boolean|null);

                /** ObservedNode version. */
                version: (string|null);

                /** ObservedNode conditions. */
                conditions: string[];

                /** ObservedNode withoutRaft. */
                withoutRaft: string[];

                /** ObservedNode withoutForwarding. */
                withoutForwarding: string[];

                /** ObservedNode host. */
                host: (string|null);

                /** ObservedNode zone. */
                zone: (string|null);

                /**
                 * Creates a new ObservedNode instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ObservedNode instance
                 */
                static create(properties: coffer.members.v1.ObservedNode.$Shape): coffer.members.v1.ObservedNode & coffer.members.v1.ObservedNode.$Shape;
                static create(properties?: coffer.members.v1.ObservedNode.$Properties): coffer.members.v1.ObservedNode;

                /**
                 * Encodes the specified ObservedNode message. Does not implicitly {@link coffer.members.v1.ObservedNode.verify|verify} messages.
                 * @param message ObservedNode message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ObservedNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ObservedNode message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ObservedNode & coffer.members.v1.ObservedNode.$Shape} ObservedNode
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ObservedNode & coffer.members.v1.ObservedNode.$Shape;
            }

            namespace ObservedNode {

                /** Properties of an ObservedNode. */
                interface $Properties {

                    /** ObservedNode name */
                    name?: (string|null);

                    /** ObservedNode isVoter */
                    isVoter?: (boolean|null);

                    /** ObservedNode isConnected */
                    isConnected?: (boolean|null);

                    /** ObservedNode isSealed */
                    isSealed?: (boolean|null);

                    /** ObservedNode version */
                    version?: (string|null);

                    /** ObservedNode conditions */
                    conditions?: string[];

                    /** ObservedNode withoutRaft */
                    withoutRaft?: string[];

                    /** ObservedNode withoutForwarding */
                    withoutForwarding?: string[];

                    /** ObservedNode host */
                    host?: (string|null);

                    /** ObservedNode zone */
                    zone?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ObservedNode. */
                type $Shape = coffer.members.v1.ObservedNode.$Properties;
            }

            /**
             * Properties of an ActivityQuery.
             * @deprecated Use coffer.members.v1.ActivityQuery.$Properties instead.
             */
            interface IActivityQuery extends coffer.members.v1.ActivityQuery.$Properties {
            }

            /** Represents an ActivityQuery. */
            class ActivityQuery {

                /**
                 * Constructs a new ActivityQuery.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ActivityQuery.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ActivityQuery namespacePath. */
                namespacePath: (string|null);

                /** ActivityQuery tenancy. */
                tenancy: (coffer.members.v1.Tenancy|null);

                /** ActivityQuery place. */
                place: (coffer.members.v1.ActivityPlace|null);

                /** ActivityQuery people. */
                people: string[];

                /** ActivityQuery entityIds. */
                entityIds: { [k: string]: boolean };

                /** ActivityQuery kinds. */
                kinds: string[];

                /** ActivityQuery rightsPaths. */
                rightsPaths: { [k: string]: coffer.members.v1.Patterns };

                /** ActivityQuery sinceMs. */
                sinceMs: (number|null);

                /** ActivityQuery beforeMs. */
                beforeMs: (number|null);

                /** ActivityQuery limit. */
                limit: (number|null);

                /**
                 * Creates a new ActivityQuery instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ActivityQuery instance
                 */
                static create(properties: coffer.members.v1.ActivityQuery.$Shape): coffer.members.v1.ActivityQuery & coffer.members.v1.ActivityQuery.$Shape;
                static create(properties?: coffer.members.v1.ActivityQuery.$Properties): coffer.members.v1.ActivityQuery;

                /**
                 * Encodes the specified ActivityQuery message. Does not implicitly {@link coffer.members.v1.ActivityQuery.verify|verify} messages.
                 * @param message ActivityQuery message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ActivityQuery.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ActivityQuery message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ActivityQuery & coffer.members.v1.ActivityQuery.$Shape} ActivityQuery
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ActivityQuery & coffer.members.v1.ActivityQuery.$Shape;
            }

            namespace ActivityQuery {

                /** Properties of an ActivityQuery. */
                interface $Properties {

                    /** ActivityQuery namespacePath */
                    namespacePath?: (string|null);

                    /** ActivityQuery tenancy */
                    tenancy?: (coffer.members.v1.Tenancy.$Properties|null);

                    /** ActivityQuery place */
                    place?: (coffer.members.v1.ActivityPlace.$Properties|null);

                    /** ActivityQuery people */
                    people?: string[];

                    /** ActivityQuery entityIds */
                    entityIds?: { [k: string]: boolean };

                    /** ActivityQuery kinds */
                    kinds?: string[];

                    /** ActivityQuery rightsPaths */
                    rightsPaths?: { [k: string]: coffer.members.v1.Patterns.$Properties };

                    /** ActivityQuery sinceMs */
                    sinceMs?: (number|null);

                    /** ActivityQuery beforeMs */
                    beforeMs?: (number|null);

                    /** ActivityQuery limit */
                    limit?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ActivityQuery. */
                type $Shape = coffer.members.v1.ActivityQuery.$Properties;
            }

            /**
             * Properties of a Tenancy.
             * @deprecated Use coffer.members.v1.Tenancy.$Properties instead.
             */
            interface ITenancy extends coffer.members.v1.Tenancy.$Properties {
            }

            /** Represents a Tenancy. */
            class Tenancy {

                /**
                 * Constructs a new Tenancy.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.Tenancy.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Tenancy ids. */
                ids: { [k: string]: boolean };

                /** Tenancy createdAtMs. */
                createdAtMs: (number|null);

                /**
                 * Creates a new Tenancy instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Tenancy instance
                 */
                static create(properties: coffer.members.v1.Tenancy.$Shape): coffer.members.v1.Tenancy & coffer.members.v1.Tenancy.$Shape;
                static create(properties?: coffer.members.v1.Tenancy.$Properties): coffer.members.v1.Tenancy;

                /**
                 * Encodes the specified Tenancy message. Does not implicitly {@link coffer.members.v1.Tenancy.verify|verify} messages.
                 * @param message Tenancy message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.Tenancy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Tenancy message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.Tenancy & coffer.members.v1.Tenancy.$Shape} Tenancy
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.Tenancy & coffer.members.v1.Tenancy.$Shape;
            }

            namespace Tenancy {

                /** Properties of a Tenancy. */
                interface $Properties {

                    /** Tenancy ids */
                    ids?: { [k: string]: boolean };

                    /** Tenancy createdAtMs */
                    createdAtMs?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Tenancy. */
                type $Shape = coffer.members.v1.Tenancy.$Properties;
            }

            /**
             * Properties of an ActivityPlace.
             * @deprecated Use coffer.members.v1.ActivityPlace.$Properties instead.
             */
            interface IActivityPlace extends coffer.members.v1.ActivityPlace.$Properties {
            }

            /** Represents an ActivityPlace. */
            class ActivityPlace {

                /**
                 * Constructs a new ActivityPlace.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ActivityPlace.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ActivityPlace namespacePath. */
                namespacePath: (string|null);

                /** ActivityPlace paths. */
                paths: string[];

                /**
                 * Creates a new ActivityPlace instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ActivityPlace instance
                 */
                static create(properties: coffer.members.v1.ActivityPlace.$Shape): coffer.members.v1.ActivityPlace & coffer.members.v1.ActivityPlace.$Shape;
                static create(properties?: coffer.members.v1.ActivityPlace.$Properties): coffer.members.v1.ActivityPlace;

                /**
                 * Encodes the specified ActivityPlace message. Does not implicitly {@link coffer.members.v1.ActivityPlace.verify|verify} messages.
                 * @param message ActivityPlace message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ActivityPlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ActivityPlace message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ActivityPlace & coffer.members.v1.ActivityPlace.$Shape} ActivityPlace
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ActivityPlace & coffer.members.v1.ActivityPlace.$Shape;
            }

            namespace ActivityPlace {

                /** Properties of an ActivityPlace. */
                interface $Properties {

                    /** ActivityPlace namespacePath */
                    namespacePath?: (string|null);

                    /** ActivityPlace paths */
                    paths?: string[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ActivityPlace. */
                type $Shape = coffer.members.v1.ActivityPlace.$Properties;
            }

            /**
             * Properties of a Patterns.
             * @deprecated Use coffer.members.v1.Patterns.$Properties instead.
             */
            interface IPatterns extends coffer.members.v1.Patterns.$Properties {
            }

            /** Represents a Patterns. */
            class Patterns {

                /**
                 * Constructs a new Patterns.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.Patterns.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Patterns patterns. */
                patterns: string[];

                /**
                 * Creates a new Patterns instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Patterns instance
                 */
                static create(properties: coffer.members.v1.Patterns.$Shape): coffer.members.v1.Patterns & coffer.members.v1.Patterns.$Shape;
                static create(properties?: coffer.members.v1.Patterns.$Properties): coffer.members.v1.Patterns;

                /**
                 * Encodes the specified Patterns message. Does not implicitly {@link coffer.members.v1.Patterns.verify|verify} messages.
                 * @param message Patterns message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.Patterns.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Patterns message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.Patterns & coffer.members.v1.Patterns.$Shape} Patterns
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.Patterns & coffer.members.v1.Patterns.$Shape;
            }

            namespace Patterns {

                /** Properties of a Patterns. */
                interface $Properties {

                    /** Patterns patterns */
                    patterns?: string[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Patterns. */
                type $Shape = coffer.members.v1.Patterns.$Properties;
            }

            /**
             * Properties of a LogFindings.
             * @deprecated Use coffer.members.v1.LogFindings.$Properties instead.
             */
            interface ILogFindings extends coffer.members.v1.LogFindings.$Properties {
            }

            /** Represents a LogFindings. */
            class LogFindings {

                /**
                 * Constructs a new LogFindings.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.LogFindings.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LogFindings events. */
                events: coffer.members.v1.RepeatedEvent[];

                /** LogFindings completeFromMs. */
                completeFromMs: (number|null);

                /** LogFindings beginsMs. */
                beginsMs: (number|null);

                /** LogFindings gaps. */
                gaps: coffer.members.v1.LogGap[];

                /** LogFindings log. */
                log: (string|null);

                /**
                 * Creates a new LogFindings instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LogFindings instance
                 */
                static create(properties: coffer.members.v1.LogFindings.$Shape): coffer.members.v1.LogFindings & coffer.members.v1.LogFindings.$Shape;
                static create(properties?: coffer.members.v1.LogFindings.$Properties): coffer.members.v1.LogFindings;

                /**
                 * Encodes the specified LogFindings message. Does not implicitly {@link coffer.members.v1.LogFindings.verify|verify} messages.
                 * @param message LogFindings message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.LogFindings.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LogFindings message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.LogFindings & coffer.members.v1.LogFindings.$Shape} LogFindings
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.LogFindings & coffer.members.v1.LogFindings.$Shape;
            }

            namespace LogFindings {

                /** Properties of a LogFindings. */
                interface $Properties {

                    /** LogFindings events */
                    events?: coffer.members.v1.RepeatedEvent.$Properties[];

                    /** LogFindings completeFromMs */
                    completeFromMs?: (number|null);

                    /** LogFindings beginsMs */
                    beginsMs?: (number|null);

                    /** LogFindings gaps */
                    gaps?: coffer.members.v1.LogGap.$Properties[];

                    /** LogFindings log */
                    log?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LogFindings. */
                type $Shape = coffer.members.v1.LogFindings.$Properties;
            }

            /**
             * Properties of a RepeatedEvent.
             * @deprecated Use coffer.members.v1.RepeatedEvent.$Properties instead.
             */
            interface IRepeatedEvent extends coffer.members.v1.RepeatedEvent.$Properties {
            }

            /** Represents a RepeatedEvent. */
            class RepeatedEvent {

                /**
                 * Constructs a new RepeatedEvent.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.RepeatedEvent.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** RepeatedEvent event. */
                event: (coffer.members.v1.ActivityEvent|null);

                /** RepeatedEvent times. */
                times: number[];

                /**
                 * Creates a new RepeatedEvent instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns RepeatedEvent instance
                 */
                static create(properties: coffer.members.v1.RepeatedEvent.$Shape): coffer.members.v1.RepeatedEvent & coffer.members.v1.RepeatedEvent.$Shape;
                static create(properties?: coffer.members.v1.RepeatedEvent.$Properties): coffer.members.v1.RepeatedEvent;

                /**
                 * Encodes the specified RepeatedEvent message. Does not implicitly {@link coffer.members.v1.RepeatedEvent.verify|verify} messages.
                 * @param message RepeatedEvent message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.RepeatedEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RepeatedEvent message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.RepeatedEvent & coffer.members.v1.RepeatedEvent.$Shape} RepeatedEvent
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.RepeatedEvent & coffer.members.v1.RepeatedEvent.$Shape;
            }

            namespace RepeatedEvent {

                /** Properties of a RepeatedEvent. */
                interface $Properties {

                    /** RepeatedEvent event */
                    event?: (coffer.members.v1.ActivityEvent.$Properties|null);

                    /** RepeatedEvent times */
                    times?: number[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a RepeatedEvent. */
                type $Shape = coffer.members.v1.RepeatedEvent.$Properties;
            }

            /**
             * Properties of an ActivityEvent.
             * @deprecated Use coffer.members.v1.ActivityEvent.$Properties instead.
             */
            interface IActivityEvent extends coffer.members.v1.ActivityEvent.$Properties {
            }

            /** Represents an ActivityEvent. */
            class ActivityEvent {

                /**
                 * Constructs a new ActivityEvent.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ActivityEvent.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ActivityEvent deed. */
                deed: (string|null);

                /** ActivityEvent path. */
                path: (string|null);

                /** ActivityEvent namespacePath. */
                namespacePath: (string|null);

                /** ActivityEvent mountType. */
                mountType: (string|null);

                /** ActivityEvent mountPoint. */
                mountPoint: (string|null);

                /** ActivityEvent displayName. */
                displayName: (string|null);

                /** ActivityEvent entityId. */
                entityId: (string|null);

                /** ActivityEvent remoteAddress. */
                remoteAddress: (string|null);

                /** ActivityEvent errorCode. */
                errorCode: (string|null);

                /** ActivityEvent makesRootToken. */
                makesRootToken: (boolean|null);

                /** ActivityEvent isTruncated. */
                isTruncated: (boolean|null);

                /**
                 * Creates a new ActivityEvent instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ActivityEvent instance
                 */
                static create(properties: coffer.members.v1.ActivityEvent.$Shape): coffer.members.v1.ActivityEvent & coffer.members.v1.ActivityEvent.$Shape;
                static create(properties?: coffer.members.v1.ActivityEvent.$Properties): coffer.members.v1.ActivityEvent;

                /**
                 * Encodes the specified ActivityEvent message. Does not implicitly {@link coffer.members.v1.ActivityEvent.verify|verify} messages.
                 * @param message ActivityEvent message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ActivityEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ActivityEvent message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ActivityEvent & coffer.members.v1.ActivityEvent.$Shape} ActivityEvent
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ActivityEvent & coffer.members.v1.ActivityEvent.$Shape;
            }

            namespace ActivityEvent {

                /** Properties of an ActivityEvent. */
                interface $Properties {

                    /** ActivityEvent deed */
                    deed?: (string|null);

                    /** ActivityEvent path */
                    path?: (string|null);

                    /** ActivityEvent namespacePath */
                    namespacePath?: (string|null);

                    /** ActivityEvent mountType */
                    mountType?: (string|null);

                    /** ActivityEvent mountPoint */
                    mountPoint?: (string|null);

                    /** ActivityEvent displayName */
                    displayName?: (string|null);

                    /** ActivityEvent entityId */
                    entityId?: (string|null);

                    /** ActivityEvent remoteAddress */
                    remoteAddress?: (string|null);

                    /** ActivityEvent errorCode */
                    errorCode?: (string|null);

                    /** ActivityEvent makesRootToken */
                    makesRootToken?: (boolean|null);

                    /** ActivityEvent isTruncated */
                    isTruncated?: (boolean|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ActivityEvent. */
                type $Shape = coffer.members.v1.ActivityEvent.$Properties;
            }

            /**
             * Properties of a LogGap.
             * @deprecated Use coffer.members.v1.LogGap.$Properties instead.
             */
            interface ILogGap extends coffer.members.v1.LogGap.$Properties {
            }

            /** Represents a LogGap. */
            class LogGap {

                /**
                 * Constructs a new LogGap.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.LogGap.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LogGap reason. */
                reason: (string|null);

                /** LogGap file. */
                file: (string|null);

                /** LogGap timeMs. */
                timeMs: (number|null);

                /**
                 * Creates a new LogGap instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LogGap instance
                 */
                static create(properties: coffer.members.v1.LogGap.$Shape): coffer.members.v1.LogGap & coffer.members.v1.LogGap.$Shape;
                static create(properties?: coffer.members.v1.LogGap.$Properties): coffer.members.v1.LogGap;

                /**
                 * Encodes the specified LogGap message. Does not implicitly {@link coffer.members.v1.LogGap.verify|verify} messages.
                 * @param message LogGap message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.LogGap.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LogGap message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.LogGap & coffer.members.v1.LogGap.$Shape} LogGap
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.LogGap & coffer.members.v1.LogGap.$Shape;
            }

            namespace LogGap {

                /** Properties of a LogGap. */
                interface $Properties {

                    /** LogGap reason */
                    reason?: (string|null);

                    /** LogGap file */
                    file?: (string|null);

                    /** LogGap timeMs */
                    timeMs?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LogGap. */
                type $Shape = coffer.members.v1.LogGap.$Properties;
            }

            /**
             * Properties of a BodyQuery.
             * @deprecated Use coffer.members.v1.BodyQuery.$Properties instead.
             */
            interface IBodyQuery extends coffer.members.v1.BodyQuery.$Properties {
            }

            /** Represents a BodyQuery. */
            class BodyQuery {

                /**
                 * Constructs a new BodyQuery.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.BodyQuery.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** BodyQuery request. */
                request: (Uint8Array|null);

                /**
                 * Creates a new BodyQuery instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns BodyQuery instance
                 */
                static create(properties: coffer.members.v1.BodyQuery.$Shape): coffer.members.v1.BodyQuery & coffer.members.v1.BodyQuery.$Shape;
                static create(properties?: coffer.members.v1.BodyQuery.$Properties): coffer.members.v1.BodyQuery;

                /**
                 * Encodes the specified BodyQuery message. Does not implicitly {@link coffer.members.v1.BodyQuery.verify|verify} messages.
                 * @param message BodyQuery message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.BodyQuery.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BodyQuery message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.BodyQuery & coffer.members.v1.BodyQuery.$Shape} BodyQuery
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.BodyQuery & coffer.members.v1.BodyQuery.$Shape;
            }

            namespace BodyQuery {

                /** Properties of a BodyQuery. */
                interface $Properties {

                    /** BodyQuery request */
                    request?: (Uint8Array|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a BodyQuery. */
                type $Shape = coffer.members.v1.BodyQuery.$Properties;
            }

            /**
             * Properties of a BodyVerdict.
             * @deprecated Use coffer.members.v1.BodyVerdict.$Properties instead.
             */
            interface IBodyVerdict extends coffer.members.v1.BodyVerdict.$Properties {
            }

            /** Represents a BodyVerdict. */
            class BodyVerdict {

                /**
                 * Constructs a new BodyVerdict.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.BodyVerdict.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** BodyVerdict isAdmitted. */
                isAdmitted: (boolean|null);

                /**
                 * Creates a new BodyVerdict instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns BodyVerdict instance
                 */
                static create(properties: coffer.members.v1.BodyVerdict.$Shape): coffer.members.v1.BodyVerdict & coffer.members.v1.BodyVerdict.$Shape;
                static create(properties?: coffer.members.v1.BodyVerdict.$Properties): coffer.members.v1.BodyVerdict;

                /**
                 * Encodes the specified BodyVerdict message. Does not implicitly {@link coffer.members.v1.BodyVerdict.verify|verify} messages.
                 * @param message BodyVerdict message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.BodyVerdict.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BodyVerdict message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.BodyVerdict & coffer.members.v1.BodyVerdict.$Shape} BodyVerdict
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.BodyVerdict & coffer.members.v1.BodyVerdict.$Shape;
            }

            namespace BodyVerdict {

                /** Properties of a BodyVerdict. */
                interface $Properties {

                    /** BodyVerdict isAdmitted */
                    isAdmitted?: (boolean|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a BodyVerdict. */
                type $Shape = coffer.members.v1.BodyVerdict.$Properties;
            }

            /**
             * Properties of a SiteStep.
             * @deprecated Use coffer.members.v1.SiteStep.$Properties instead.
             */
            interface ISiteStep extends coffer.members.v1.SiteStep.$Properties {
            }

            /** Represents a SiteStep. */
            class SiteStep {

                /**
                 * Constructs a new SiteStep.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.SiteStep.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** SiteStep kind. */
                kind: (string|null);

                /** SiteStep pledge. */
                pledge: (string|null);

                /** SiteStep lineage. */
                lineage: (coffer.members.v1.Lineage|null);

                /** SiteStep changes. */
                changes: (string|null);

                /**
                 * Creates a new SiteStep instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns SiteStep instance
                 */
                static create(properties: coffer.members.v1.SiteStep.$Shape): coffer.members.v1.SiteStep & coffer.members.v1.SiteStep.$Shape;
                static create(properties?: coffer.members.v1.SiteStep.$Properties): coffer.members.v1.SiteStep;

                /**
                 * Encodes the specified SiteStep message. Does not implicitly {@link coffer.members.v1.SiteStep.verify|verify} messages.
                 * @param message SiteStep message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.SiteStep.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SiteStep message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.SiteStep & coffer.members.v1.SiteStep.$Shape} SiteStep
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.SiteStep & coffer.members.v1.SiteStep.$Shape;
            }

            namespace SiteStep {

                /** Properties of a SiteStep. */
                interface $Properties {

                    /** SiteStep kind */
                    kind?: (string|null);

                    /** SiteStep pledge */
                    pledge?: (string|null);

                    /** SiteStep lineage */
                    lineage?: (coffer.members.v1.Lineage.$Properties|null);

                    /** SiteStep changes */
                    changes?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a SiteStep. */
                type $Shape = coffer.members.v1.SiteStep.$Properties;
            }

            /**
             * Properties of a NodeState.
             * @deprecated Use coffer.members.v1.NodeState.$Properties instead.
             */
            interface INodeState extends coffer.members.v1.NodeState.$Properties {
            }

            /** Represents a NodeState. */
            class NodeState {

                /**
                 * Constructs a new NodeState.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.NodeState.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** NodeState lineage. */
                lineage: (coffer.members.v1.Lineage|null);

                /** NodeState end. */
                end: (coffer.members.v1.LogEnd|null);

                /** NodeState isLeading. */
                isLeading: (boolean|null);

                /** NodeState isPledged. */
                isPledged: (boolean|null);

                /** NodeState leaderHeardMsAgo. */
                leaderHeardMsAgo: (number|null);

                /** NodeState othersHeardMsAgo. */
                othersHeardMsAgo: (number|null);

                /** NodeState rival. */
                rival: (coffer.members.v1.Lineage|null);

                /**
                 * Creates a new NodeState instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns NodeState instance
                 */
                static create(properties: coffer.members.v1.NodeState.$Shape): coffer.members.v1.NodeState & coffer.members.v1.NodeState.$Shape;
                static create(properties?: coffer.members.v1.NodeState.$Properties): coffer.members.v1.NodeState;

                /**
                 * Encodes the specified NodeState message. Does not implicitly {@link coffer.members.v1.NodeState.verify|verify} messages.
                 * @param message NodeState message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.NodeState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NodeState message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.NodeState & coffer.members.v1.NodeState.$Shape} NodeState
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.NodeState & coffer.members.v1.NodeState.$Shape;
            }

            namespace NodeState {

                /** Properties of a NodeState. */
                interface $Properties {

                    /** NodeState lineage */
                    lineage?: (coffer.members.v1.Lineage.$Properties|null);

                    /** NodeState end */
                    end?: (coffer.members.v1.LogEnd.$Properties|null);

                    /** NodeState isLeading */
                    isLeading?: (boolean|null);

                    /** NodeState isPledged */
                    isPledged?: (boolean|null);

                    /** NodeState leaderHeardMsAgo */
                    leaderHeardMsAgo?: (number|null);

                    /** NodeState othersHeardMsAgo */
                    othersHeardMsAgo?: (number|null);

                    /** NodeState rival */
                    rival?: (coffer.members.v1.Lineage.$Properties|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a NodeState. */
                type $Shape = coffer.members.v1.NodeState.$Properties;
            }

            /**
             * Properties of a Lineage.
             * @deprecated Use coffer.members.v1.Lineage.$Properties instead.
             */
            interface ILineage extends coffer.members.v1.Lineage.$Properties {
            }

            /** Represents a Lineage. */
            class Lineage {

                /**
                 * Constructs a new Lineage.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.Lineage.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Lineage clusterId. */
                clusterId: (string|null);

                /** Lineage lineageId. */
                lineageId: (string|null);

                /** Lineage replaced. */
                replaced: coffer.members.v1.ReplacedLineage[];

                /** Lineage proof. */
                proof: (string|null);

                /** Lineage signature. */
                signature: (string|null);

                /** Lineage recoveredFrom. */
                recoveredFrom: string[];

                /**
                 * Creates a new Lineage instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Lineage instance
                 */
                static create(properties: coffer.members.v1.Lineage.$Shape): coffer.members.v1.Lineage & coffer.members.v1.Lineage.$Shape;
                static create(properties?: coffer.members.v1.Lineage.$Properties): coffer.members.v1.Lineage;

                /**
                 * Encodes the specified Lineage message. Does not implicitly {@link coffer.members.v1.Lineage.verify|verify} messages.
                 * @param message Lineage message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.Lineage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Lineage message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.Lineage & coffer.members.v1.Lineage.$Shape} Lineage
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.Lineage & coffer.members.v1.Lineage.$Shape;
            }

            namespace Lineage {

                /** Properties of a Lineage. */
                interface $Properties {

                    /** Lineage clusterId */
                    clusterId?: (string|null);

                    /** Lineage lineageId */
                    lineageId?: (string|null);

                    /** Lineage replaced */
                    replaced?: coffer.members.v1.ReplacedLineage.$Properties[];

                    /** Lineage proof */
                    proof?: (string|null);

                    /** Lineage signature */
                    signature?: (string|null);

                    /** Lineage recoveredFrom */
                    recoveredFrom?: string[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Lineage. */
                type $Shape = coffer.members.v1.Lineage.$Properties;
            }

            /**
             * Properties of a ReplacedLineage.
             * @deprecated Use coffer.members.v1.ReplacedLineage.$Properties instead.
             */
            interface IReplacedLineage extends coffer.members.v1.ReplacedLineage.$Properties {
            }

            /** Represents a ReplacedLineage. */
            class ReplacedLineage {

                /**
                 * Constructs a new ReplacedLineage.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ReplacedLineage.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ReplacedLineage id. */
                id: (string|null);

                /** ReplacedLineage forkIndex. */
                forkIndex: (number|null);

                /** ReplacedLineage terms. */
                terms: coffer.members.v1.LogPlace[];

                /** ReplacedLineage atMs. */
                atMs: (number|null);

                /** ReplacedLineage by. */
                by: (string|null);

                /** ReplacedLineage signature. */
                signature: (string|null);

                /**
                 * Creates a new ReplacedLineage instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ReplacedLineage instance
                 */
                static create(properties: coffer.members.v1.ReplacedLineage.$Shape): coffer.members.v1.ReplacedLineage & coffer.members.v1.ReplacedLineage.$Shape;
                static create(properties?: coffer.members.v1.ReplacedLineage.$Properties): coffer.members.v1.ReplacedLineage;

                /**
                 * Encodes the specified ReplacedLineage message. Does not implicitly {@link coffer.members.v1.ReplacedLineage.verify|verify} messages.
                 * @param message ReplacedLineage message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ReplacedLineage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReplacedLineage message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ReplacedLineage & coffer.members.v1.ReplacedLineage.$Shape} ReplacedLineage
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ReplacedLineage & coffer.members.v1.ReplacedLineage.$Shape;
            }

            namespace ReplacedLineage {

                /** Properties of a ReplacedLineage. */
                interface $Properties {

                    /** ReplacedLineage id */
                    id?: (string|null);

                    /** ReplacedLineage forkIndex */
                    forkIndex?: (number|null);

                    /** ReplacedLineage terms */
                    terms?: coffer.members.v1.LogPlace.$Properties[];

                    /** ReplacedLineage atMs */
                    atMs?: (number|null);

                    /** ReplacedLineage by */
                    by?: (string|null);

                    /** ReplacedLineage signature */
                    signature?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ReplacedLineage. */
                type $Shape = coffer.members.v1.ReplacedLineage.$Properties;
            }

            /**
             * Properties of a LogEnd.
             * @deprecated Use coffer.members.v1.LogEnd.$Properties instead.
             */
            interface ILogEnd extends coffer.members.v1.LogEnd.$Properties {
            }

            /** Represents a LogEnd. */
            class LogEnd {

                /**
                 * Constructs a new LogEnd.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.LogEnd.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LogEnd index. */
                index: (number|null);

                /** LogEnd term. */
                term: (number|null);

                /** LogEnd terms. */
                terms: coffer.members.v1.LogPlace[];

                /**
                 * Creates a new LogEnd instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LogEnd instance
                 */
                static create(properties: coffer.members.v1.LogEnd.$Shape): coffer.members.v1.LogEnd & coffer.members.v1.LogEnd.$Shape;
                static create(properties?: coffer.members.v1.LogEnd.$Properties): coffer.members.v1.LogEnd;

                /**
                 * Encodes the specified LogEnd message. Does not implicitly {@link coffer.members.v1.LogEnd.verify|verify} messages.
                 * @param message LogEnd message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.LogEnd.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LogEnd message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.LogEnd & coffer.members.v1.LogEnd.$Shape} LogEnd
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.LogEnd & coffer.members.v1.LogEnd.$Shape;
            }

            namespace LogEnd {

                /** Properties of a LogEnd. */
                interface $Properties {

                    /** LogEnd index */
                    index?: (number|null);

                    /** LogEnd term */
                    term?: (number|null);

                    /** LogEnd terms */
                    terms?: coffer.members.v1.LogPlace.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LogEnd. */
                type $Shape = coffer.members.v1.LogEnd.$Properties;
            }

            /**
             * Properties of a LogPlace.
             * @deprecated Use coffer.members.v1.LogPlace.$Properties instead.
             */
            interface ILogPlace extends coffer.members.v1.LogPlace.$Properties {
            }

            /** Represents a LogPlace. */
            class LogPlace {

                /**
                 * Constructs a new LogPlace.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.LogPlace.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LogPlace index. */
                index: (number|null);

                /** LogPlace term. */
                term: (number|null);

                /**
                 * Creates a new LogPlace instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LogPlace instance
                 */
                static create(properties: coffer.members.v1.LogPlace.$Shape): coffer.members.v1.LogPlace & coffer.members.v1.LogPlace.$Shape;
                static create(properties?: coffer.members.v1.LogPlace.$Properties): coffer.members.v1.LogPlace;

                /**
                 * Encodes the specified LogPlace message. Does not implicitly {@link coffer.members.v1.LogPlace.verify|verify} messages.
                 * @param message LogPlace message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.LogPlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LogPlace message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.LogPlace & coffer.members.v1.LogPlace.$Shape} LogPlace
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.LogPlace & coffer.members.v1.LogPlace.$Shape;
            }

            namespace LogPlace {

                /** Properties of a LogPlace. */
                interface $Properties {

                    /** LogPlace index */
                    index?: (number|null);

                    /** LogPlace term */
                    term?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LogPlace. */
                type $Shape = coffer.members.v1.LogPlace.$Properties;
            }

            /**
             * Properties of an ArchivePart.
             * @deprecated Use coffer.members.v1.ArchivePart.$Properties instead.
             */
            interface IArchivePart extends coffer.members.v1.ArchivePart.$Properties {
            }

            /** Represents an ArchivePart. */
            class ArchivePart {

                /**
                 * Constructs a new ArchivePart.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: coffer.members.v1.ArchivePart.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ArchivePart file. */
                file: (string|null);

                /** ArchivePart offset. */
                offset: (number|null);

                /** ArchivePart data. */
                data: (Uint8Array|null);

                /**
                 * Creates a new ArchivePart instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ArchivePart instance
                 */
                static create(properties: coffer.members.v1.ArchivePart.$Shape): coffer.members.v1.ArchivePart & coffer.members.v1.ArchivePart.$Shape;
                static create(properties?: coffer.members.v1.ArchivePart.$Properties): coffer.members.v1.ArchivePart;

                /**
                 * Encodes the specified ArchivePart message. Does not implicitly {@link coffer.members.v1.ArchivePart.verify|verify} messages.
                 * @param message ArchivePart message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: coffer.members.v1.ArchivePart.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ArchivePart message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {coffer.members.v1.ArchivePart & coffer.members.v1.ArchivePart.$Shape} ArchivePart
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): coffer.members.v1.ArchivePart & coffer.members.v1.ArchivePart.$Shape;
            }

            namespace ArchivePart {

                /** Properties of an ArchivePart. */
                interface $Properties {

                    /** ArchivePart file */
                    file?: (string|null);

                    /** ArchivePart offset */
                    offset?: (number|null);

                    /** ArchivePart data */
                    data?: (Uint8Array|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ArchivePart. */
                type $Shape = coffer.members.v1.ArchivePart.$Properties;
            }
        }
    }
}
