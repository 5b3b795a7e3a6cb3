chapter: begin
order: 3
screens: [start]
title:
  en: Connect to servers on Kubernetes
  ar: الاتصال بخوادم تعمل على Kubernetes
when:
  en: Your Redis or MongoDB runs as pods, and you have a kubeconfig for their namespace. Nothing needs to be installed in the cluster.
  ar: يعمل Redis أو MongoDB لديك في pods، ومعك ملف kubeconfig لنطاق أسمائها. لا حاجة إلى تثبيت أي شيء في Kubernetes.
steps:
  - en: Open the list of connections in the top bar, choose **New connection…**, and give it a name.
    ar: افتح قائمة ملفات الاتصال في الشريط العلوي، واختر **ملف اتصال جديد…**، وأعطه اسمًا.
  - en: Tick **The servers run on Kubernetes**, and choose the **Context** and the **Namespace**.
    ar: فعّل **تعمل الخوادم على Kubernetes**، واختر **السياق** و**نطاق الأسماء**.
  - en: Decide whether Marsad may read the passwords from Secrets. Press **Find servers**, and use the deployments that you want.
    ar: قرّر هل يقرأ مرصد كلمات المرور من كائنات Secret. اضغط **البحث عن الخوادم**، واستخدم ما تريده من النتائج.
  - en: Press **Test**, then **Save**.
    ar: اضغط **اختبار** ثم **حفظ**.
commands:
  - run: marsad connections find --namespace shop
    en: Lists the deployments of Redis and MongoDB in a namespace.
    ar: يعرض ما في نطاق الأسماء من Redis وMongoDB.
  - run: marsad connections add Shop redis/cache mongo/db --namespace shop --use-secrets
    en: Saves a connection to two of them, with the passwords in their Secrets.
    ar: يحفظ ملف اتصال باثنين منها، ويأخذ كلمات المرور من كائنات Secret.
trouble:
  - en: The context signs in with a credential plugin, as on EKS, GKE and AKS. The error shows its command, and the line that confirms it in a terminal.
    ar: يسجّل السياق الدخول بإضافة بيانات اعتماد، كما في EKS وGKE وAKS. تعرض رسالة الخطأ أمرها، والسطر الذي يؤكده من الطرفية.
  - en: A permission is missing. The error names the RBAC rule that grants it.
    ar: تنقص صلاحية. تذكر رسالة الخطأ قاعدة RBAC التي تمنحها.
next: [read-the-board, restart-servers]
more: [docs/kubernetes.md]
keywords: [k8s, kubeconfig, kubectl, pod, port-forward]
