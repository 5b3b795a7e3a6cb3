chapter: redis
order: 2
screens: [slots]
title:
  en: Create a Redis Cluster
  ar: إنشاء Redis Cluster
when:
  en: You have empty servers, usually six, and they shall become one cluster.
  ar: لديك خوادم فارغة، ستة عادةً، وتريد أن تصير cluster واحدًا.
steps:
  - en: Start each server with `cluster-enabled yes`. Add a connection that leads to one of them.
    ar: شغّل كل خادم بالإعداد `cluster-enabled yes`. أضف ملف اتصال يقود إلى أحدها.
  - en: Open **Create a Redis Cluster**. Enter all of them under **Servers**, as they reach each other.
    ar: افتح **إنشاء Redis Cluster**. أدخلها كلها في **الخوادم** كما يصل بعضها إلى بعض.
    go: '#/runbooks/redis.create-cluster'
  - en: Read in the plan which replica follows which primary. Marsad keeps the two on different hosts where it can.
    ar: اقرأ في الخطة أي عقدة replica تتبع أي عقدة primary. يضع مرصد الاثنتين على مضيفين مختلفين متى أمكن.
commands:
  - run: marsad run redis.create-cluster servers=<host:7001-7006> replicas=1
    en: Makes three primaries with one replica each.
    ar: ينشئ ثلاث عقد primary، لكل منها عقدة replica واحدة.
trouble:
  - en: A server holds keys, or knows other nodes. The plan refuses it.
    ar: في أحد الخوادم مفاتيح، أو يعرف عقدًا أخرى. ترفضه الخطة.
next: [add-redis-node]
