chapter: redis
order: 2
screens: [slots]
title:
  en: Create a Redis Cluster
  ar: إنشاء Redis Cluster
when:
  en: You have empty servers, usually six, and want to form a cluster from them.
  ar: لديك خوادم فارغة، ستة عادةً، وتريد أن تصير cluster واحدًا.
steps:
  - en: Start each server with `cluster-enabled yes`. Add a connection to one of them.
    ar: شغّل كل خادم بالإعداد `cluster-enabled yes`. أضف ملف اتصال يقود إلى أحدها.
  - en: Open **Create a Redis Cluster**. Under **Servers**, enter the addresses at which they reach each other.
    ar: افتح **إنشاء Redis Cluster**. أدخلها كلها في **الخوادم** كما يصل بعضها إلى بعض.
    go: '#/runbooks/redis.create-cluster'
  - en: The plan shows which replica is assigned to which primary. Marsad puts the two on different hosts where it can.
    ar: اقرأ في الخطة أي عقدة replica تتبع أي عقدة primary. يضع مرصد الاثنتين على مضيفين مختلفين متى أمكن.
commands:
  - run: marsad run redis.create-cluster servers=<host:7001-7006> replicas=1
    en: Creates three primaries with one replica each.
    ar: ينشئ ثلاث عقد primary، لكل منها عقدة replica واحدة.
trouble:
  - en: A server holds keys or already knows other nodes. The plan rejects it.
    ar: في أحد الخوادم مفاتيح، أو يعرف عقدًا أخرى. ترفضه الخطة.
next: [add-redis-node]
more: [docs/redis.md#adding-and-removing-nodes]
